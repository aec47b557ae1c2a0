namespace MailProxy.Proxy.Transcripts;

/// <summary>
/// Records the protocol dialogue of one login for the operators who watch it. An operator can choose to watch a single user. In that case, the lines are
/// buffered until the user name is known, and sent only if the name matches.
/// </summary>
internal sealed class LoginTranscript(SessionContext session, LoginWatch[] watches, TimeProvider time)
{
    // The maximum number of buffered lines. A login has about 20 lines. If a client sends many commands before it logs in, the oldest lines are dropped.
    private const int MostKept = 100;

    // A login runs on one thread at a time. The lock is still needed, because another thread can end the session.
    private readonly Lock _gate = new();
    private readonly Queue<TranscriptLine> _kept = [];
    private readonly bool[] _isWanted = [.. watches.Select(watch => watch.WantsAllUsers)];

    /// <summary>Creates a tap that records the dialogue between the client and the proxy.</summary>
    public WireTap OfClient => new(this, session.Listener.Protocol!.Value, isStore: false);

    /// <summary>Creates a tap that records the dialogue between the proxy and the store.</summary>
    public WireTap OfStore => new(this, session.Listener.Protocol!.Value, isStore: true);

    /// <summary>
    /// Sends the buffered lines to the operators who watch this user. This method is called twice: first with the name that the client sent, and then with the
    /// user's name in the directory.
    /// </summary>
    public void Name(string user)
    {
        lock (_gate)
        {
            for (var index = 0; index < watches.Length; index++)
            {
                if (!_isWanted[index] && watches[index].Wants(user))
                {
                    _isWanted[index] = true;
                    foreach (var line in _kept)
                    {
                        watches[index].Tell(line);
                    }
                }
            }
        }
    }

    /// <summary>Adds a line that says how long a phase of the session took.</summary>
    public void Left(SessionPhase phase, TimeSpan took) =>
        Note(string.Create(CultureInfo.InvariantCulture, $"{SessionPhases.NameOf(phase)} took {took.TotalMilliseconds:0.0} ms"));

    /// <summary>Adds a remark by the proxy, which is not part of the protocol dialogue.</summary>
    public void Note(string text) => Add("note", "", text);

    public void Add(string from, string to, string text)
    {
        var line = new TranscriptLine(time.GetUtcNow(), session.Elapsed.TotalMilliseconds, session.Id, from, to, text);
        lock (_gate)
        {
            for (var index = 0; index < watches.Length; index++)
            {
                if (_isWanted[index])
                {
                    watches[index].Tell(line);
                }
            }

            if (!Array.TrueForAll(_isWanted, wanted => wanted))
            {
                if (_kept.Count == MostKept)
                {
                    _kept.Dequeue();
                }

                _kept.Enqueue(line);
            }
        }
    }
}
