using MailProxy.Dev.Demo;

namespace MailProxy.Dev;

/// <summary>The files in the folder <c>--data</c>: certificates, users, Consul's keys and the stores' mail. The first start creates these files.</summary>
internal sealed class DevFiles
{
    private static readonly string[] FirstUsers = ["alice@example.org", "bob@example.org", "carol@example.org"];

    private static readonly string[] Domains = ["example.org"];
    private static readonly JsonSerializerOptions Json = new() { WriteIndented = true };

    // The passwords are hashed with few rounds, so that logins are fast. Strong hashes are not needed, because every start prints the passwords.
    private const int DevRounds = 10_000;

    private DevFiles(string folder, int stores, CertificateAuthority authority)
    {
        Folder = folder;
        Authority = authority.RootPath;
        var tls = Path.GetDirectoryName(authority.RootPath)!;
        authority.IssueServer("localhost", ["localhost"], [IPAddress.Loopback, IPAddress.IPv6Loopback]).Dispose();
        authority.IssueClient(DevConfigs.ProxyName).Dispose();
        Server = (Path.Combine(tls, "localhost.pem"), Path.Combine(tls, "localhost.key"));
        for (var number = 1; number <= stores; number++)
        {
            authority.IssueClient(DevConfigs.StoreName(number)).Dispose();
        }

        Client = (Path.Combine(tls, DevConfigs.ProxyName + ".pem"), Path.Combine(tls, DevConfigs.ProxyName + ".key"));
    }

    public string Folder { get; }

    /// <summary>The CA certificate, by which mail programs can verify the cluster's servers.</summary>
    public string Authority { get; }

    /// <summary>The certificate of all servers in the cluster, which is valid for localhost, 127.0.0.1 and ::1.</summary>
    public (string Certificate, string Key) Server { get; }

    /// <summary>The certificate with which the proxy logs in at stores.</summary>
    public (string Certificate, string Key) Client { get; }

    /// <summary>The certificate with which a store copies users from other stores.</summary>
    public (string Certificate, string Key) StoreClient(int number)
    {
        var name = Path.Combine(Path.GetDirectoryName(Authority)!, DevConfigs.StoreName(number));
        return (name + ".pem", name + ".key");
    }

    public string Users => Path.Combine(Folder, "users.json");

    public string ConsulValues => Path.Combine(Folder, "consul.json");

    public string AdminToken => Path.Combine(Folder, "admin.token");

    /// <summary>The proxy's configuration file, which operators' commands read.</summary>
    public string ProxyConfiguration => Path.Combine(Folder, "proxy.json");

    /// <summary>The configuration file of a store that runs in a separate process.</summary>
    public string StoreConfiguration(int number) => Path.Combine(Folder, DevConfigs.StoreName(number) + ".json");

    public string StoreData(int number) => Path.Combine(Folder, DevConfigs.StoreName(number));

    /// <summary>Creates the files that do not exist yet.</summary>
    /// <exception cref="IOException">The folder cannot be used.</exception>
    public static DevFiles Prepare(DevSettings settings)
    {
        CreateFolder(settings.Data);
        var files = new DevFiles(settings.Data, settings.Stores, CertificateAuthority.LoadOrCreate(Path.Combine(settings.Data, "tls"), TimeProvider.System));
        if (!File.Exists(files.Users))
        {
            // The file is written under another name and then renamed, so that an interrupted start leaves no incomplete file.
            var draft = files.Users + ".new";
            File.WriteAllText(draft, UsersDocument(settings.Stores, settings.IsDemo ? DemoTraffic.Users : []));
            File.Move(draft, files.Users);
        }

        if (settings.IsDemo && !File.ReadAllText(files.Users).Contains(DemoTraffic.Users[0], StringComparison.Ordinal))
        {
            throw new IOException($"{files.Users} does not have the users of --demo, and is left as it is. Name an empty folder by --data.");
        }

        WriteToken(files.AdminToken);
        return files;
    }

    // The file is created with its final permissions, so that other users of the machine can never read the token.
    private static void WriteToken(string path)
    {
        if (File.Exists(path))
        {
            return;
        }

        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        using var file = new StreamWriter(path, options);
        file.WriteLine(Operations.Admin.AdminToken.Generate());
    }

    // The system's own message, such as "Could not find file '/proc/x'", is replaced by one that says what to do.
    private static void CreateFolder(string folder)
    {
        try
        {
            System.IO.Directory.CreateDirectory(folder);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new IOException($"The folder {folder} cannot be created, or is not a folder. Name another one by --data.", exception);
        }
    }

    private static string UsersDocument(int stores, IReadOnlyList<string> more) => JsonSerializer.Serialize(
        new
        {
            domains = Domains,
            users = FirstUsers.Concat(more).Select((name, index) => new
            {
                name,
                password = Pbkdf2Writer.Write("secret"u8, DevRounds),

                // Alice and Bob are on store-1. Carol is on store-2 if the cluster has a second store, so that both stores have users.
                home = DevConfigs.StoreName(index < FirstUsers.Length ? Math.Min(stores, index < 2 ? 1 : 2) : (index * 7 % 11 % stores) + 1),
            }),
            aliases = new Dictionary<string, string[]> { ["team@example.org"] = FirstUsers },
        },
        Json);
}
