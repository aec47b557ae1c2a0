using MailProxy.Directory.Providers.Sql;
using Microsoft.Extensions.Logging.Abstractions;

namespace MailProxy.Directory.Homes;

/// <summary>
/// Finds every home that a proxy's directory could name for a user: for mail and for logins, and at each of its servers, because a replica may lag.
/// </summary>
public sealed class HomeReader : IAsyncDisposable
{
    private readonly DirectoryOptions _options;
    private readonly IDirectoryProvider _directory;
    private readonly List<(string Name, IDirectoryProvider Provider)> _servers;

    private HomeReader(DirectoryOptions options, IDirectoryProvider directory, TimeProvider time)
    {
        (_options, _directory) = (options, directory);
        _servers =
        [
            .. options.Providers.Select(provider => ServersOf(provider).ToList()).Where(servers => servers.Count > 1).SelectMany(servers => servers)
                .Select(server => (server.Name, UserDirectoryFactory.CreateProvider(server.Options, NullLoggerFactory.Instance, time))),
        ];
    }

    /// <param name="directory">The running directory with these settings. It stays the caller's.</param>
    public static async Task<HomeReader> OpenAsync(DirectoryOptions options, IDirectoryProvider directory, TimeProvider time, CancellationToken stop)
    {
        var reader = new HomeReader(options, directory, time);
        try
        {
            await Task.WhenAll(reader._servers.Select(server => server.Provider.StartAsync(stop).AsTask()));
            return reader;
        }
        catch
        {
            await reader.DisposeAsync();
            throw;
        }
    }

    /// <summary>The reason why not every server can be asked, or null.</summary>
    public string? Problem => _servers
        .Select(server => server.Provider.Unreadiness).Prepend(_directory.Unreadiness).FirstOrDefault(problem => problem is not null);

    /// <summary>Returns the user as each source has them, the directory as a whole first. Returns a reason instead, if some home cannot be known.</summary>
    public async Task<(IReadOnlyList<(string Source, DirectoryUser User)> Found, string? Problem)> ReadAsync(string name, CancellationToken stop)
    {
        var found = new List<(string Source, DirectoryUser User)>();
        foreach (var (source, provider) in _servers.Prepend(("the directory", _directory)))
        {
            var (address, login) = (await provider.LookUpAfreshAsync(name, stop), await provider.InspectAsync(name, "imap", stop));
            if (address.Outcome == LookupOutcome.TemporarilyUnavailable || login.Outcome == AuthenticationOutcome.TemporarilyUnavailable)
            {
                return ([], $"{source} gives no answer: {(address.Outcome == LookupOutcome.TemporarilyUnavailable ? address.Detail : login.Detail)}");
            }

            if (login is { IsUntold: true, User: not { IsOfStore: true } } && provider == _directory)
            {
                return ([], "the auth_http service tells a home only with a password (HttpAuth:LookUp)");
            }

            found.AddRange(address.Users.Append(login.IsUntold ? null : login.User).Where(user => user?.Name == name).Select(user => (source, user!)));
            if (found.Count == 0)
            {
                return ([], "the directory does not know this user");
            }
        }

        return _options.Providers.Any(
            one => one is { IsOAuth: true, OAuth.HomeClaim.Length: > 0 } && (one.OAuth.Users.Length == 0 || found[0].User.Home is null))
            ? ([], "tokens may name another home (OAuth:HomeClaim)") : (found, null);
    }

    public async ValueTask DisposeAsync() => await Task.WhenAll(_servers.Select(server => server.Provider.DisposeAsync().AsTask()));

    private static IEnumerable<(string Name, ProviderOptions Options)> ServersOf(ProviderOptions provider)
    {
        ProviderOptions Like() => new() { Provider = provider.Provider, RecipientDelimiter = provider.Delimiters };
        (string, ProviderOptions) One(string name, Action<ProviderOptions> set)
        {
            var options = Like();
            set(options);
            return (name, options);
        }

        return provider.Provider.ToUpperInvariant() switch
        {
            "POSTGRESQL" when PostgresSettings.Read(provider.Sql.ConnectionString).Settings is { } settings => settings.Hosts.Select(host => One(
                $"PostgreSQL at {host}",
                one => one.Sql = provider.Sql.With(
                    new NpgsqlConnectionStringBuilder(settings.Common.ConnectionString) { Host = host.Host, Port = host.Port }.ConnectionString))),
            "MYSQL" => MySqlSettings.ForEachHost(provider.Sql).Select(host =>
            {
                // MySqlConnector has one pool for each connection string, and the running directory's must stay.
                host.ApplicationName = "mailproxy homes";
                return One($"MySQL at {host.Server}", one => one.Sql = provider.Sql.With(host.ConnectionString));
            }),
            "LDAP" => provider.Ldap.Servers.Select(url => One(url, one => one.Ldap = provider.Ldap.With([url]))),
            "HTTP" => provider.HttpAuth.Urls.Select(url => One(new Uri(url).Authority, one => one.HttpAuth = provider.HttpAuth.With(url))),
            _ => [],
        };
    }
}
