namespace MailProxy.Proxy.Imap;

/// <summary>
/// What the server at an address last answered to CAPABILITY before a login. The next login still asks, but need not
/// wait for the answer.
/// </summary>
/// <param name="InGreeting">The capabilities of the greeting at that time. With others, it may be another server.</param>
internal sealed record LearntImapCapabilities(string? InGreeting, bool IsAfterStartTls, ImapCapabilities Answer)
{
    /// <summary>Returns null if nothing is known of a server that greets like this.</summary>
    public static ImapCapabilities? Of(StoreLeg leg, ImapStoreResponse greeting)
    {
        if (leg.Attempts?.Endpoint?.Learnt is not LearntImapCapabilities learnt)
        {
            return null;
        }

        var isAlike = learnt.InGreeting == greeting.Response.Code && learnt.IsAfterStartTls == (leg.UpgradeWith is not null);
        return isAlike ? learnt.Answer : null;
    }

    public static void Learn(StoreLeg leg, ImapStoreResponse greeting, ImapCapabilities answer) =>
        leg.Attempts?.Endpoint?.Learnt = new LearntImapCapabilities(greeting.Response.Code, leg.UpgradeWith is not null, answer);

    public static void Forget(StoreLeg leg) => leg.Attempts?.Endpoint?.Learnt = null;
}
