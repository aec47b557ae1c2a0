namespace MailProxy.Proxy.Submission;

/// <summary>
/// Serves a submission session after login. This class is used when the proxy relays the mail itself, instead of connecting the client to the user's store.
/// Mail for our own users then goes to their stores, and all other mail to the smarthost.
/// </summary>
internal sealed class SubmissionRelay(
    SessionContext session, RelayServices services, DialogueSettings settings, ProtocolConnection wire, SubmissionClientDialogue client)
{
    public async Task RunAsync(DirectoryUser user, CancellationToken stop)
    {
        await using var dialogue = new RelayDialogue(session, services, settings, wire, user, client.HeloName);
        await dialogue.RunAsync(stop);
    }
}
