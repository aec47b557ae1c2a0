namespace MailProxy.Routing.Consul.Feeds;

/// <summary>
/// Decides whether keys that are missing from Consul's answer were really deleted. Consul silently leaves out keys that the token has no right to read. This
/// class therefore asks for one of the missing keys by name. If the token lacks the right, that request fails with an error. If many keys disappear and leave
/// an empty folder, Consul may have lost its data. The missing keys then count as deleted only after a while.
/// </summary>
internal sealed class DisappearanceGuard(string name, IConsulKv kv, RouteLoss? loss, TimeProvider time, ILogger logger)
{
    /// <summary>
    /// If a folder with at least this many entries suddenly becomes empty, Consul may have lost its data. The entries then stay in use for
    /// <see cref="ConfirmAfter"/>.
    /// </summary>
    public const int Many = 5;

    /// <summary>The time for which a folder must be empty before its entries count as deleted.</summary>
    public static readonly TimeSpan ConfirmAfter = TimeSpan.FromSeconds(30);

    // While entries are missing, the watch asks Consul every second. If two answers are further apart than this, Consul was unreachable. Perhaps an operator
    // stopped Consul to import a backup. The wait for ConfirmAfter then starts again from zero.
    private static readonly TimeSpan LongestGap = TimeSpan.FromSeconds(10);

    private long _doubtedSince;
    private long _lastDoubt;
    private volatile RoutingProblem? _doubt;

    /// <summary>
    /// For /readyz: says why the proxy still uses entries that are missing from Consul. Null if it uses no such entries.
    /// </summary>
    public RoutingProblem? Doubt => _doubt;

    private RoutingProblem KeptAfterLoss => new(
        RoutingProblemCode.KeptAfterLoss, $"{name}: Consul has lost entries; the known ones stay in use, and no change is applied");

    /// <summary>Records that no entry is missing. Call this when an answer has all entries again.</summary>
    public void Reset() => _doubt = null;

    /// <summary>Decides whether an entry's new value is believed. After a loss, it may come from an old backup.</summary>
    public async ValueTask<bool> BelievesChangeAsync(CancellationToken cancellationToken)
    {
        var isBelieved = loss is null || await loss.BelievesAsync(cancellationToken) != false;
        _doubt = isBelieved ? null : KeptAfterLoss;
        return isBelieved;
    }

    /// <summary>Decides whether the missing entries were deleted.</summary>
    /// <param name="probeKey">The key to ask Consul for, as a test. Any key in the folder of the missing entries will do.</param>
    /// <param name="lost">The number of missing entries.</param>
    /// <param name="nothingLeft">True if Consul's answer has no entry at all.</param>
    /// <exception cref="ConsulException">Consul did not answer, or refused the request.</exception>
    public async ValueTask<bool> BelievesAsync(string probeKey, int lost, bool nothingLeft, CancellationToken cancellationToken)
    {
        var probe = await kv.GetAsync(probeKey, default, cancellationToken);
        if (probe.Found)
        {
            // The key exists: it was written again, or the answer came from a Consul server with old data. The next answer will show which of the two is true.
            return false;
        }

        if (lost > 0 && loss is not null && await loss.BelievesAsync(cancellationToken) is { } isGivenUp)
        {
            _doubt = isGivenUp ? null : KeptAfterLoss;
            _lastDoubt = _doubtedSince = time.GetTimestamp();
            return isGivenUp;
        }

        if (!nothingLeft || lost < Many)
        {
            _doubt = null;
            return true;
        }

        if (_doubt is null)
        {
            _lastDoubt = _doubtedSince = time.GetTimestamp();
            _doubt = RoutingProblem.Other(
                $"{name}: Consul returned nothing instead of {lost} entries; they stay in use until that has lasted {ConfirmAfter.TotalSeconds:0} s");
            logger.LogWarning(
                "Watch of {Watch}: Consul returned nothing instead of {Lost} entries; they stay in use until that has lasted {Seconds} s",
                name, lost, ConfirmAfter.TotalSeconds);
        }

        if (time.GetElapsedTime(_lastDoubt) > LongestGap)
        {
            _doubtedSince = time.GetTimestamp();
        }

        _lastDoubt = time.GetTimestamp();
        if (time.GetElapsedTime(_doubtedSince) < ConfirmAfter)
        {
            return false;
        }

        logger.LogWarning("Watch of {Watch}: all {Lost} entries are still missing in Consul, so they are no longer used", name, lost);
        _doubt = null;
        return true;
    }
}
