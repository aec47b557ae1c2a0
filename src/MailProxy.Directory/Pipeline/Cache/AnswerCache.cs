namespace MailProxy.Directory.Pipeline.Cache;

/// <summary>
/// Caches the directory's answers to one kind of request. Positive answers and refusals have separate caches. So a flood of refusals cannot evict the positive
/// answers, which are needed while the directory is down.
/// </summary>
internal sealed class AnswerCache<TKey, TAnswer>(DirectoryCacheOptions options, IEqualityComparer<TKey> comparer, TimeProvider time)
    where TKey : notnull
    where TAnswer : class
{
    // The cache for positive answers is this many times as large as the cache for refusals. Refusals need less room, because they are kept for only a few
    // seconds.
    private const int RefusalShare = 8;

    private readonly ConcurrentLru<TKey, Kept<TAnswer>> _good = new(Environment.ProcessorCount, options.Capacity, comparer);
    private readonly ConcurrentLru<TKey, Kept<TAnswer>> _refusals = new(Environment.ProcessorCount, Math.Max(16, options.Capacity / RefusalShare), comparer);

    // The cache's Count visits every entry.
    public bool HasGood
    {
        get
        {
            using var entries = _good.GetEnumerator();
            return entries.MoveNext();
        }
    }

    /// <summary>Finds an answer that is new enough, so that the directory need not be asked.</summary>
    public bool TryGetFresh(TKey key, [NotNullWhen(true)] out Kept<TAnswer>? kept) =>
        (_good.TryGet(key, out kept) && time.GetElapsedTime(kept.At) < options.Positive && !HasEnded(kept))
        || (_refusals.TryGet(key, out kept) && time.GetElapsedTime(kept.At) < options.Negative);

    /// <summary>Finds a positive answer to use while the directory is down. The answer may be hours old.</summary>
    public bool TryGetLastGood(TKey key, [NotNullWhen(true)] out Kept<TAnswer>? kept) =>
        _good.TryGet(key, out kept) && !HasEnded(kept)
        && options.LastGood > TimeSpan.Zero && time.GetElapsedTime(kept.At) < options.Positive + options.LastGood;

    /// <param name="until">
    /// The time after which a positive answer must not be used, such as the expiry time of a token. Null if only the cache's own limits apply.
    /// </param>
    public void Keep(TKey key, TAnswer answer, bool isGood, DateTimeOffset? until = null)
    {
        (isGood ? _good : _refusals).AddOrUpdate(key, new(answer, time.GetTimestamp(), until));
        (isGood ? _refusals : _good).TryRemove(key);
    }

    public void Remove(TKey key) => _good.TryRemove(key);

    public int Forget(Func<TKey, TAnswer, bool> isMeant)
    {
        var forgotten = 0;
        foreach (var kind in (ReadOnlySpan<ConcurrentLru<TKey, Kept<TAnswer>>>)[_good, _refusals])
        {
            foreach (var (key, kept) in kind)
            {
                if (isMeant(key, kept.Answer) && kind.TryRemove(key))
                {
                    forgotten++;
                }
            }
        }

        return forgotten;
    }

    private bool HasEnded(Kept<TAnswer> kept) => kept.Until is { } until && time.GetUtcNow() >= until;
}

/// <param name="Until">The time after which the answer must not be used, or null if only the cache's own limits apply.</param>
internal sealed record Kept<T>(T Answer, long At, DateTimeOffset? Until);
