namespace MailProxy.Proxy.Transcripts;

/// <summary>Copies the traffic of one connection into the transcript of a login.</summary>
/// <param name="isStore">True for the connection to the store, where the proxy sends the commands.</param>
internal sealed class WireTap(LoginTranscript transcript, MailProtocol protocol, bool isStore)
{
    // The maximum number of words in _leftOut, which holds the words of unrecognised commands. Few are needed: by default, a session ends after 20 invalid
    // commands.
    private const int MostLeftOut = 1000;

    // Collects the proxy's output until it is sent, because one line may be written in several pieces.
    private readonly StringBuilder _written = new();

    // The words of unrecognised commands. The transcript hides them, because such a command could be a password. It hides them in answers too, because the
    // server might echo a word, as IMAP does with the tag.
    private readonly HashSet<string> _leftOut = new(StringComparer.Ordinal);

    /// <summary>Records what the proxy has received: a command from the client, or an answer from the store.</summary>
    public void Heard(in ReadOnlySequence<byte> octets)
    {
        var text = Encoding.UTF8.GetString(octets);
        if (isStore)
        {
            Split(text, line => transcript.Add("store", "", OfAnswer(line)));
        }
        else
        {
            transcript.Add("client", "", OfCommand(text));
        }
    }

    public void Wrote(string text) => _written.Append(text);

    public void Wrote(ReadOnlySpan<byte> octets) => _written.Append(Encoding.UTF8.GetString(octets));

    /// <summary>Adds the collected output to the transcript. Call this when the output is sent.</summary>
    public void Sent()
    {
        Split(_written.ToString(), line => transcript.Add("proxy", isStore ? "store" : "client", isStore ? OfCommand(line) : OfAnswer(line)));
        _written.Clear();
    }

    private string OfCommand(string text)
    {
        var shown = TranscriptText.OfCommand(protocol, text);
        if (shown == TranscriptText.LeftOut && _leftOut.Count < MostLeftOut)
        {
            _leftOut.UnionWith(text.Split([' ', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries));
        }

        return shown;
    }

    private string OfAnswer(string line) => TranscriptText.Without(_leftOut, TranscriptText.OfAnswer(protocol, line));

    private static void Split(string text, Action<string> add)
    {
        foreach (var line in text.Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            add(line);
        }
    }
}
