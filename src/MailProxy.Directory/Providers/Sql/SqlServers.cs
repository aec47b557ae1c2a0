namespace MailProxy.Directory.Providers.Sql;

/// <summary>One or several servers with the same users, which are tried in the configured order.</summary>
internal sealed class SqlServers : ISqlDatabase
{
    private readonly ServerSet<SqlServer> _servers;
    private readonly TimeSpan _timeout;
    private readonly TimeProvider _time;
    private int _turn;

    /// <param name="probe">The test query that shows whether a server works again.</param>
    private SqlServers(string name, IEnumerable<ISqlHost> hosts, SqlQuery probe, TimeSpan timeout, ILogger logger, TimeProvider time)
    {
        (Name, _timeout, _time) = (name, timeout, time);
        _servers = new([.. hosts.Select(host => new SqlServer(host, probe, timeout, logger, time))]);
        _servers.Watch();
    }

    public string Name { get; }

    public string? Notice => _servers.Problems;

    private PostgresTarget Target { get; init; } = PostgresTarget.Any;

    private bool IsBalanced { get; init; }

    public static SqlServers PostgreSql(SqlDirectoryOptions options, SqlQuery probe, ILogger logger, TimeProvider time)
    {
        var settings = PostgresSettings.Read(options.ConnectionString).Settings
            ?? throw new ArgumentException("The connection string is not valid.", nameof(options));
        var hosts = settings.Hosts.Select(address => new PostgresHost(options, settings, address, time));
        return new($"PostgreSQL at {string.Join(", ", settings.Hosts)}", hosts, probe, options.Timeout, logger, time)
        {
            Target = settings.Target,
            IsBalanced = settings.IsBalanced,
        };
    }

    public static SqlServers MySql(SqlDirectoryOptions options, SqlQuery probe, ILogger logger, TimeProvider time)
    {
        var hosts = MySqlSettings.ForEachHost(options).Select(settings => new MySqlHost(options, settings, time)).ToList();
        return new($"MySQL at {string.Join(", ", hosts.Select(host => host.Address))}", hosts, probe, options.Timeout, logger, time);
    }

    public async Task<SqlAnswer> AskAsync(SqlQuery query, SqlArguments arguments, CancellationToken cancellationToken)
    {
        if (_servers.All.Count == 1 && Target == PostgresTarget.Any)
        {
            return (await _servers.All[0].Host.AskAsync(query, [arguments], isPicky: false, _timeout, cancellationToken)).Answer;
        }

        // If no server can be used, only one error is returned. The failure of a server takes priority over the error that a server has the wrong role (primary
        // or standby).
        SqlAnswer? failed = null;
        SqlAnswer? other = null;
        var others = new List<SqlServer>();
        var began = _time.GetTimestamp();
        var order = _servers.Working(IsBalanced ? (int)((uint)Interlocked.Increment(ref _turn) % (uint)_servers.All.Count) : 0);
        for (var index = 0; index < order.Count; index++)
        {
            // Each server gets an equal share of the remaining time. If one server does not answer, there is still time for the next.
            var server = order[index];
            var patience = (_timeout - _time.GetElapsedTime(began)) / (order.Count - index);
            if (patience <= TimeSpan.Zero)
            {
                break;
            }

            var reply = await server.AskAsync(query, arguments, isPicky: !others.Contains(server), patience, cancellationToken);
            switch (reply.Kind)
            {
                case SqlReplyKind.IsAway:
                    failed = reply.Answer;
                    break;
                case SqlReplyKind.IsOther:
                    other = reply.Answer;
                    if (Target is PostgresTarget.PreferPrimary or PostgresTarget.PreferStandby)
                    {
                        // This server does not have the preferred role, so it is asked again only after all other servers.
                        others.Add(server);
                        order.Add(server);
                    }

                    break;
                default:
                    return reply.Answer;
            }
        }

        return failed ?? other ?? SqlAnswer.Of(new SqlFault($"{Name}: no answer to {query.Name} within {_timeout.TotalSeconds:0.###} s"));
    }

    public async Task<IReadOnlyList<SqlRows>?> TryAskEachAsync(SqlQuery query, IReadOnlyList<SqlArguments> each, CancellationToken cancellationToken)
    {
        foreach (var server in _servers.Working(0))
        {
            var reply = await server.Host.AskAsync(query, each, isPicky: true, _timeout, cancellationToken);
            if (reply.Kind != SqlReplyKind.IsOther)
            {
                // A query with several statements has more results, which cannot be told apart.
                return reply.Answer.Results.Count == each.Count ? reply.Answer.Results : null;
            }
        }

        return null;
    }

    public async ValueTask DisposeAsync()
    {
        await _servers.DisposeAsync();
        await Task.WhenAll(_servers.All.Select(server => server.Host.DisposeAsync().AsTask()));
    }
}
