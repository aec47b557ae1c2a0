namespace MailProxy.Directory.Pipeline.Cache;

/// <summary>
/// Limits the cached answers for subaddresses and catch-all addresses that lead to several mailboxes. A sender can make up any number of such addresses, and
/// each answer has its own list of members. Thread-safe.
/// </summary>
/// <param name="mostMembers">For all such answers together.</param>
internal sealed class GroupVariants(AnswerCache<AddressKey, LookupResult> cache, int mostMembers)
{
    private readonly Lock _gate = new();
    private readonly Queue<(AddressKey Key, int Members)> _kept = new();
    private long _members;

    /// <summary>Call this for each answer that the cache has taken. The oldest variants make room.</summary>
    public void Kept(AddressKey key, LookupResult answer)
    {
        var members = answer.Users.Count + answer.Elsewhere.Count;
        if (members < 2 || answer.Match == AddressMatch.Whole)
        {
            return;
        }

        lock (_gate)
        {
            _kept.Enqueue((key, members));
            _members += members;
            while (_members > mostMembers && _kept.Count > 1)
            {
                var oldest = _kept.Dequeue();
                _members -= oldest.Members;
                cache.Remove(oldest.Key);
            }
        }
    }
}
