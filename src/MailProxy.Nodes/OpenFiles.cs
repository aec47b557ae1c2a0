using MailProxy.Transport.Serving;

namespace MailProxy.Nodes;

/// <summary>
/// Warns at startup if the limit of open files is too low. Without the warning, the problem would show only when many clients connect. The .NET runtime has
/// already raised the soft limit to the hard limit, so operators must raise the hard limit.
/// </summary>
public static class OpenFiles
{
    // A session needs two files: its connections to the client and to the store.
    private const int PerSession = 2;

    // The store's database has up to 512 files open. The limit must also allow at least 1,000 connections.
    private const int ForDatabase = 512;
    private const int MinConnections = 1_000;

    /// <summary>The reason why a proxy closes new connections at once, for <c>/readyz</c>; null if it accepts them.</summary>
    public static string? Unreadiness => DescriptorShortage.Own.IsOn
        ? $"new connections are closed, because this process may open only {DescriptorShortage.Limit} files: raise LimitNOFILE (ulimit -n) or lower Limits:Connections"
        : null;

    /// <summary>The reason why a store closes new connections at once, for its check in Consul; null if it accepts them.</summary>
    public static string? Trouble => DescriptorShortage.Own.IsOn
        ? $"New connections are closed, because this process may open only {DescriptorShortage.Limit} files: raise LimitNOFILE (ulimit -n)."
        : null;

    /// <summary>Logs a warning if the proxy cannot open enough files for the sessions that its configuration allows.</summary>
    public static void CheckProxy(long wanted, ILogger logger)
    {
        var sessions = DescriptorShortage.Connections / PerSession;
        if (sessions < wanted)
        {
            logger.LogWarning(
                "This process may open {Limit} files, enough for about {Sessions} sessions, but Limits:Connections allows {Wanted}: raise LimitNOFILE (ulimit -n) to {Needed}, or lower Limits:Connections",
                DescriptorShortage.Limit, sessions, wanted, DescriptorShortage.Limit + (PerSession * (wanted - sessions)));
        }
    }

    /// <summary>Logs a warning if the limit of open files leaves too few for the store's connections.</summary>
    public static void CheckStore(ILogger logger)
    {
        var connections = Math.Max(1, DescriptorShortage.Connections - ForDatabase);
        if (connections < MinConnections)
        {
            logger.LogWarning(
                "This process may open {Limit} files, enough for the database and about {Connections} connections: raise LimitNOFILE (ulimit -n)",
                DescriptorShortage.Limit, connections);
        }
    }
}
