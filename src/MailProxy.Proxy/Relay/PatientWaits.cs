namespace MailProxy.Proxy.Relay;

/// <summary>Counts a node's transactions that keep their connections while they wait for a distant sender. Thread-safe.</summary>
internal sealed class PatientWaits
{
    // Several proxies share the 100 LMTP processes of a Dovecot.
    private const int Most = 8;
    private const int MostInShortage = 2;

    private int _count;

    public bool TryEnter(bool isShortOfRoom)
    {
        if (Interlocked.Increment(ref _count) <= (isShortOfRoom ? MostInShortage : Most))
        {
            return true;
        }

        Leave();
        return false;
    }

    public void Leave() => Interlocked.Decrement(ref _count);
}
