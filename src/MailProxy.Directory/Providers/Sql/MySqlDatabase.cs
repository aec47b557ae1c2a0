namespace MailProxy.Directory.Providers.Sql;

/// <summary>One or several MySQL or MariaDB servers with the same users. Queries go to one server until it fails, and then to the next server.</summary>
internal sealed class MySqlDatabase(SqlDirectoryOptions options, TimeProvider time) : ISqlDatabase
{
    private readonly MySqlHost[] _hosts = [.. MySqlSettings.ForEachHost(options).Select(settings => new MySqlHost(options, settings, time))];
    private volatile int _inUse;

    public string Name => $"MySQL at {string.Join(", ", _hosts.Select(host => host.Address))}";

    public async Task<SqlAnswer> AskAsync(SqlQuery query, SqlArguments arguments, CancellationToken cancellationToken)
    {
        var (began, first) = (time.GetTimestamp(), _inUse);
        for (var tried = 0; ; tried++)
        {
            // Each server gets an equal share of the remaining time. If one server does not answer, there is still time for the next.
            var (index, left) = ((first + tried) % _hosts.Length, _hosts.Length - tried);
            var patience = TimeSpan.FromTicks(Math.Max((options.Timeout - time.GetElapsedTime(began)).Ticks / left, 0));
            var answer = await _hosts[index].AskAsync(query, arguments, patience, cancellationToken);
            if (answer.Fault is not { IsOfQuestion: false })
            {
                _inUse = index;
                return answer;
            }

            if (left == 1)
            {
                return answer;
            }
        }
    }

    public async ValueTask DisposeAsync() => await Task.WhenAll(_hosts.Select(host => host.DisposeAsync().AsTask()));
}
