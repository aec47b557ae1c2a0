namespace MailProxy.Routing.Consul.Feeds;

/// <summary>
/// Tells a Consul that has lost its data from one in which an operator has deleted keys. The proxies keep a mark in Consul. If that mark is gone or was
/// created again, the known routes stay in use, until Consul has them all again, or an operator gives them up.
/// </summary>
/// <param name="feeds">Returns the feeds whose keys are kept.</param>
internal sealed class RouteLoss(IConsulKv kv, ConsulKeys keys, Func<IReadOnlyList<IFeed>> feeds, TimeProvider time, ILogger logger) : IWatchSource<KvPair?>
{
    // Saved in place of the mark during a loss. No mark equals it, so the loss outlasts a restart.
    private const string LostMark = "lost";

    // Begins a mark that a proxy wrote after a loss, when the routes were back or given up. A proxy that was stopped meanwhile has older routes than Consul.
    private const string Settled = "settled ";

    private readonly Lock _gate = new();
    private string? _mark;
    private DateTimeOffset? _since;
    private bool _isAccepted;
    private bool _isSaved;

    public string Name => "origin";

    /// <summary>The mark of the Consul from which the routes came, as it is saved with them. Null if none is known.</summary>
    public string? Mark
    {
        get
        {
            lock (_gate)
            {
                return _since is null ? _mark : LostMark;
            }
        }

        set => (_mark, _isSaved) = (value, value is not (null or LostMark));
    }

    /// <summary>When this proxy found that Consul has lost routes. Null if it has not.</summary>
    public DateTimeOffset? Since
    {
        get
        {
            lock (_gate)
            {
                return _isAccepted ? null : _since;
            }
        }
    }

    /// <summary>Says whether keys that have disappeared or changed are believed. Returns null if Consul has not lost its data.</summary>
    public async ValueTask<bool?> BelievesAsync(CancellationToken stop)
    {
        if (Mark is { } known and not LostMark && Meet((await ReadAsync(default, stop)).Value) is var present && (present == known || present == Mark))
        {
            return null;
        }

        lock (_gate)
        {
            if (_mark is null)
            {
                return null;
            }

            Begin();
            return _isAccepted;
        }
    }

    /// <summary>True if Consul still has the mark that it had when the routes were read. Changes nothing.</summary>
    public async Task<bool> IsSameConsulAsync(IConsulKv asking, CancellationToken stop) =>
        MarkOf((await asking.GetAsync(keys.Origin, default, stop)).Value) == Mark;

    /// <summary>Gives the lost routes up. Returns false if there are none.</summary>
    public bool Accept()
    {
        lock (_gate)
        {
            return _isAccepted = _since is not null;
        }
    }

    /// <summary>Lists the keys that this proxy uses, and that Consul lacks or has with another value.</summary>
    public async Task<IEnumerable<LostKey>> FindAsync(CancellationToken stop) =>
        (await Task.WhenAll(feeds().Select(feed => feed.FindLostAsync(stop)))).SelectMany(lost => lost);

    public Task<ConsulAnswer<KvPair?>> ReadAsync(ConsulQuery query, CancellationToken cancellationToken) => kv.GetAsync(keys.Origin, query, cancellationToken);

    public async ValueTask<WatchVerdict> TakeAsync(ConsulAnswer<KvPair?> answer, CancellationToken cancellationToken)
    {
        var (present, known) = (Meet(answer.Value), Mark);
        if (known is not null && known != present && (await FindAsync(cancellationToken)).Any())
        {
            lock (_gate)
            {
                Begin();
            }

            return WatchVerdict.Doubted;
        }

        if (present is null || (known is not null && known != present && !IsSettledAfter(known, answer.Value)))
        {
            var value = Encoding.ASCII.GetBytes($"{(known is null ? "" : Settled)}{Guid.NewGuid():N}");
            await kv.CasAsync(keys.Origin, value, answer.Value?.ModifyIndex ?? 0, cancellationToken);
            present = MarkOf((await ReadAsync(default, cancellationToken)).Value);
        }

        lock (_gate)
        {
            if (_since is not null)
            {
                logger.LogInformation("This proxy no longer uses routes that Consul lacks: {Reason}", _isAccepted ? "an operator gave them up" : "they are back");
            }

            (_mark, _since, _isAccepted) = (present, null, false);
        }

        return WatchVerdict.Believed;
    }

    // An import brings back the value, but not the index. It may lack routes that are newer than the backup.
    private static string? MarkOf(KvPair? pair) =>
        pair is null ? null : string.Create(CultureInfo.InvariantCulture, $"{pair.CreateIndex} {Convert.ToHexString(pair.Value ?? [])}");

    private static bool IsSettledAfter(string known, KvPair? pair) => pair?.Value is { } value
        && Encoding.ASCII.GetString(value).StartsWith(Settled, StringComparison.Ordinal)
        && !known.EndsWith(Convert.ToHexString(value), StringComparison.Ordinal);

    private string? Meet(KvPair? pair)
    {
        lock (_gate)
        {
            (_mark, _isSaved) = (_isSaved && IsSettledAfter(_mark!, pair) ? MarkOf(pair) : _mark, false);
            return MarkOf(pair);
        }
    }

    // The caller must hold the lock.
    private void Begin()
    {
        if (_since is null)
        {
            _since = time.GetUtcNow();
            logger.LogWarning("Consul has lost routes. They stay in use until they are back, or until an operator runs 'mailproxy routes accept-loss'");
        }
    }
}

/// <summary>A route that Consul lacks, in the form of <c>consul kv import</c>.</summary>
public sealed record LostKey(string Key, byte[] Value);
