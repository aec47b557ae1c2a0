namespace MailProxy.Configuration;

public sealed class DrainOptions
{
    /// <summary>
    /// At the start of a drain, the node reports that it is not ready. It still accepts connections for this time, so that load balancers can notice the
    /// report. If neither Http:Admin nor Http:AgentCheck is set, the node does not wait.
    /// </summary>
    /// <remarks>Balancers and Consul usually check a node every 2 s, and take it out after two failed checks (HAProxy: inter 2s fall 2).</remarks>
    [Range(typeof(TimeSpan), "00:00:00", "1.00:00:00")]
    public TimeSpan Grace { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>Time from the start of the drain, Grace included, until the last session is cut.</summary>
    /// <remarks>
    /// Kubernetes kills a process 30 s after asking it to stop, so the default is shorter. A deadline of more than a day is probably a mistake.
    /// </remarks>
    [Range(typeof(TimeSpan), "00:00:00", "1.00:00:00", MinimumIsExclusive = true)]
    public TimeSpan Deadline { get; set; } = TimeSpan.FromSeconds(25);

    /// <summary>Minimum number of sessions that a stopping node ends per second. A node with few sessions therefore stops before Deadline.</summary>
    /// <remarks>
    /// The clients of ended sessions log in at other nodes. 500 logins a second are a few per cent of what the other nodes can do (docs/performance.md).
    /// </remarks>
    [Range(0, 1_000_000)]
    public int LeastRate { get; set; } = 500;

    /// <summary>
    /// True if the node is not expected back when it stops, so that 'mailproxy status' does not miss it. Set this where an autoscaler or a scheduler decides
    /// how many proxies run.
    /// </summary>
    public bool Forget { get; set; }

    public IEnumerable<string> Validate(string path)
    {
        foreach (var error in SettingRanges.Validate(this, path))
        {
            yield return error;
        }

        if (Deadline < Grace)
        {
            yield return $"{path}:{nameof(Deadline)}: it includes {nameof(Grace)}, so it cannot be shorter than that ({Grace}).";
        }
    }
}
