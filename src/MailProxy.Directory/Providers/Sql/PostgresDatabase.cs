namespace MailProxy.Directory.Providers.Sql;

/// <summary>One or several PostgreSQL servers with the same users, which are tried in the configured order.</summary>
internal sealed class PostgresDatabase : ISqlDatabase
{
    private readonly PostgresMonitor[] _servers;
    private readonly PostgresTarget _target;
    private readonly bool _isBalanced;
    private readonly TimeSpan _timeout;
    private readonly TimeProvider _time;
    private int _turn;

    /// <param name="probe">The test query that shows whether a server works again.</param>
    public PostgresDatabase(SqlDirectoryOptions options, SqlQuery probe, ILogger logger, TimeProvider time)
    {
        var settings = PostgresSettings.Read(options.ConnectionString).Settings
            ?? throw new ArgumentException("The connection string is not valid.", nameof(options));
        _servers = [.. settings.Hosts.Select(
            address => new PostgresMonitor(new PostgresHost(options, settings, address, time), probe, options.Timeout, logger, time))];
        (_target, _isBalanced, _timeout, _time) = (settings.Target, settings.IsBalanced, options.Timeout, time);
        Name = $"PostgreSQL at {string.Join(", ", settings.Hosts)}";
    }

    public string Name { get; }

    public string? Notice =>
        _servers.Select(server => server.Problem).OfType<string>().ToArray() is { Length: > 0 } problems ? string.Join("; ", problems) : null;

    public async Task<SqlAnswer> AskAsync(SqlQuery query, SqlArguments arguments, CancellationToken cancellationToken)
    {
        if (_servers.Length == 1 && _target == PostgresTarget.Any)
        {
            return (await _servers[0].Host.AskAsync(query, arguments, isPicky: false, _timeout, cancellationToken)).Answer;
        }

        // If no server can be used, only one error is returned. The failure of a server takes priority over the error that a server has the wrong role (primary
        // or standby).
        SqlAnswer? failed = null;
        SqlAnswer? other = null;
        var others = new List<PostgresMonitor>();
        var began = _time.GetTimestamp();
        var order = Order();
        for (var index = 0; index < order.Count; index++)
        {
            // Each server gets an equal share of the remaining time. If one server does not answer, there is still time for the next.
            var server = order[index];
            var patience = (_timeout - _time.GetElapsedTime(began)) / (order.Count - index);
            if (patience <= TimeSpan.Zero)
            {
                break;
            }

            var reply = await server.Host.AskAsync(query, arguments, isPicky: !others.Contains(server), patience, cancellationToken);
            switch (reply.Kind)
            {
                case PostgresReplyKind.IsAway:
                    server.PutAside(reply.Answer.Fault!.Text);
                    failed = reply.Answer;
                    break;
                case PostgresReplyKind.IsOther:
                    server.Restore();
                    other = reply.Answer;
                    if (_target is PostgresTarget.PreferPrimary or PostgresTarget.PreferStandby)
                    {
                        // This server does not have the preferred role, so it is asked again only after all other servers.
                        others.Add(server);
                        order.Add(server);
                    }

                    break;
                default:
                    server.Restore();
                    return reply.Answer;
            }
        }

        return failed ?? other ?? SqlAnswer.Of(new SqlFault($"{Name}: no answer to {query.Name} within {_timeout.TotalSeconds:0.###} s"));
    }

    public async ValueTask DisposeAsync() => await Task.WhenAll(_servers.Select(server => server.DisposeAsync().AsTask()));

    // Returns the working servers in the order in which to try them, or all servers if none works.
    private List<PostgresMonitor> Order()
    {
        var first = _isBalanced ? (int)((uint)Interlocked.Increment(ref _turn) % (uint)_servers.Length) : 0;
        var inTurn = first == 0 ? _servers : [.. _servers[first..], .. _servers[..first]];
        List<PostgresMonitor> well = [.. inTurn.Where(server => server.Problem is null)];
        return well.Count > 0 ? well : [.. inTurn];
    }
}
