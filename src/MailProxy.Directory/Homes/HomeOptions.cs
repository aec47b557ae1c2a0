using MailProxy.Directory.Providers.Ldap;
using MailProxy.Directory.Providers.Sql;

namespace MailProxy.Directory.Homes;

/// <summary>The settings in the section <c>Homes</c>: how a move writes the user's new home into the directory.</summary>
public sealed class HomeOptions
{
    /// <summary>Where the home is written after a move, so that the pin can go. none: nowhere, and the pin stays. file and ldap: as in Directory.</summary>
    [AllowedValues("none", "file", "postgresql", "mysql", "sqlite", "ldap", "command")]
    public string Write { get; set; } = "none";

    /// <summary>For postgresql and mysql: connection string as in Directory:Sql, with an account that may change homes.</summary>
    public string ConnectionString { get; set; } = "";

    /// <summary>For postgresql, mysql and ldap: file with the account's password on its first line.</summary>
    public string PasswordFile { get; set; } = "";

    /// <summary>
    /// For SQL: statement that sets the home of @user (or @local and @domain) to @home, if it still is @old. @old is empty if there is no home. Empty: the
    /// statement for MailProxy's own tables.
    /// </summary>
    public string Query { get; set; } = "";

    /// <summary>For ldap: DN of an account that may change the attribute in Directory:Ldap:Home.</summary>
    public string BindDn { get; set; } = "";

    /// <summary>For ldap: the server that takes changes. Empty: the first in Directory:Ldap:Servers.</summary>
    public string Server { get; set; } = "";

    /// <summary>For command: program that is run with user, new home and old home, which may be empty. Exit code 0 means written. It has 30 s.</summary>
    public string CommandPath { get; set; } = "";

    /// <summary>How long a pin stays after its home was written. It must cover the lag of replicas that share one address.</summary>
    [Range(typeof(TimeSpan), "00:00:00", "00:10:00")]
    public TimeSpan Settle { get; set; } = TimeSpan.FromSeconds(5);

    public bool IsOn => Kind != "none";

    private string Kind => Write.ToLowerInvariant();

    /// <summary>Returns null if no homes are written. Call <see cref="Validate"/> first.</summary>
    public IHomeWriter? CreateWriter(DirectoryOptions directory, TimeProvider time) => Kind switch
    {
        "file" => new FileHomes([.. Alike(directory)], time),
        "postgresql" or "mysql" or "sqlite" => new SqlHomes(this, Dialect, Alike(directory).FirstOrDefault()?.Sql.Path ?? ""),
        "ldap" => new LdapHomes(LdapOf(directory), time),
        "command" => new CommandHomes(CommandPath, time),
        _ => null,
    };

    public IEnumerable<string> Validate(string path, DirectoryOptions directory) =>
        SettingRanges.Validate(this, path).Concat(Problems(directory).OfType<string>().Select(problem => $"{path}:{problem}"));

    private SqlDialect Dialect => Kind == "postgresql" ? SqlDialect.PostgreSql : Kind == "mysql" ? SqlDialect.MySql : SqlDialect.Sqlite;

    private IEnumerable<ProviderOptions> Alike(DirectoryOptions directory) =>
        directory.Providers.Where(provider => provider.Provider.Equals(Write, StringComparison.OrdinalIgnoreCase));

    private LdapDirectoryOptions LdapOf(DirectoryOptions directory)
    {
        var read = Alike(directory).First().Ldap;
        var options = read.With(Server.Length > 0 ? [Server] : read.Servers.Take(1));
        (options.BindDn, options.BindPasswordFile) = (BindDn, PasswordFile);
        return options;
    }

    private IEnumerable<string?> Problems(DirectoryOptions directory)
    {
        var alike = Alike(directory).FirstOrDefault();
        var account = new SqlDirectoryOptions { ConnectionString = ConnectionString, PasswordFile = PasswordFile };
        yield return IsOn && PasswordFile.Length > 0 && Directory.PasswordFile.FindProblem(PasswordFile) is { } unusable ? $"PasswordFile: {unusable}." : null;
        yield return Kind switch
        {
            not ("none" or "file" or "postgresql" or "mysql" or "sqlite" or "ldap" or "command") =>
                $"Write: '{Write}' is unknown; use none, file, postgresql, mysql, sqlite, ldap or command.",
            "file" or "sqlite" or "ldap" when alike is null => $"Write: Directory has no provider {Kind}.",
            "postgresql" or "mysql" when ConnectionString.Length == 0 => "ConnectionString: is empty; name the database, and an account that may change homes.",
            "postgresql" when PostgresSource.FindProblem(account) is { } problem => $"ConnectionString: {problem}",
            "mysql" when MySqlSettings.FindProblem(account) is { } problem => $"ConnectionString: {problem}",
            "postgresql" or "mysql" or "sqlite" when SqlHomes.FindProblem(Query) is { } problem => $"Query: {problem}.",
            "ldap" when alike!.Ldap.Home.Length == 0 => "Write: name the attribute with the store in Directory:Ldap:Home.",
            "ldap" when BindDn.Length == 0 || PasswordFile.Length == 0 => "BindDn: name an account that may change homes, and its PasswordFile.",
            "ldap" when Server.Length > 0 && !LdapServerAddress.TryParse(Server, out _) => $"Server: '{Server}' is not an LDAP URL.",
            "command" when !File.Exists(CommandPath) => $"CommandPath: there is no program '{CommandPath}'.",
            _ => null,
        };
    }
}
