using System.Text.Json.Nodes;
using MailProxy.EndToEnd.Tests.Installed;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using MailProxy.Testing.Mistakes;

namespace MailProxy.EndToEnd.Tests.Mistakes;

/// <summary>A real Consul with the documented policies, real stores, a proxy, and commands in their own processes.</summary>
internal sealed class RealWorld : IWorld
{
    private readonly GuardedConsul _consul = new();
    private readonly Dictionary<string, int> _ports = SiteFiles.TakePorts("imap", "pop3", "sieve", "mx");
    private readonly Dictionary<string, RealStore> _stores = [];
    private readonly List<MailProxyProcess> _processes = [];
    private readonly SiteFiles _files;
    private readonly Site _site;
    private readonly string _config;

    public RealWorld(Site site)
    {
        _site = site;
        _files = new(_consul.Address);
        _config = _files.WriteProxy(_ports);
        foreach (var (index, store) in site.Stores.Append(Site.Spare).Index())
        {
            var disk = index == 1 && site.Flaw == Flaw.OneFolder ? First.Disk : _files[$"disk-{index + 1}"];
            _stores[store.Id] = store.Server == Server.Reference
                ? new RealReference(store.Id, disk, _files)
                : new RealDovecot(store, disk, index == 0 ? site.Flaw : Flaw.None);
        }
    }

    public IReadOnlyDictionary<string, string> Homes { get; private set; } = new Dictionary<string, string>();

    public string UserList => _files["users"];

    private RealStore First => _stores[_site.Stores[0].Id];

    private IEnumerable<(string Folder, string Store)> SetAsideFolders =>
        _stores.Values.OfType<RealReference>().Select(store => (store.SetAside, store.Id)).Append((_files["set-aside"], ""));

    public async Task StartAsync()
    {
        await _consul.StartAsync();
        await _consul.IssueAsync(_files["proxy.token"], GuardedConsul.Policy("A proxy"));
        await _consul.IssueAsync(_files["store.token"], GuardedConsul.Policy("A reference store"));
        await _consul.IssueAsync(_files["operator.token"], GuardedConsul.Policy("An operator"));
        await _consul.WriteAsync("domains/example.org", First.Id);
        _files.WriteUsers(Homes);
        var imapcHost = _stores.GetValueOrDefault(_site.ImapcHost?.Id ?? "");
        await Task.WhenAll(_stores.Values.Select(store => (store as RealDovecot)?.InstallAsync(_files, _consul, imapcHost) ?? store.StartAsync()));
        await AwaitStoresAsync();
        await Run("proxy").SeeAsync(" serves ");
        await Eventually.TrueAsync(async () => (await ReadKeysAsync("proxies")).Count > 0);
    }

    public Task WriteHomesAsync(IReadOnlyDictionary<string, string> homes)
    {
        Homes = homes;
        _files.WriteUsers(homes);
        return Task.CompletedTask;
    }

    public async Task<IReadOnlyDictionary<string, string>> ReadKeysAsync(string folder) =>
        (await _consul.ListAsync($"kv/mailproxy/{folder}/?recurse")).ToDictionary(
            pair => $"{pair["Key"]}"["mailproxy/".Length..], pair => System.Text.Encoding.UTF8.GetString(Convert.FromBase64String($"{pair["Value"]}")));

    public Task WriteKeyAsync(string key, string? value) => value is null ? _consul.DeleteAsync(key) : _consul.WriteAsync(key, value);

    public async Task EndLocksAsync()
    {
        foreach (var session in await CommandSessionsAsync())
        {
            await _consul.EndSessionAsync(session);
        }
    }

    public ICommand Start(string line) => new RealCommand(
        Run(line), line.StartsWith("user move", StringComparison.Ordinal), async () => (await CommandSessionsAsync()).Count > 0);

    public async Task<bool> UseAsync(Use use, Action<string> deleting)
    {
        var isDone = await new RealUser(use, _ports, _stores[use.Store], deleting).TryAsync();
        (First as RealDovecot)?.ForgetUids();
        return isDone;
    }

    public async Task<Func<Task>> SaveAsync(Snapshot snapshot)
    {
        if (snapshot.Part == Part.Consul)
        {
            var saved = await _consul.SaveAsync();
            return () => _consul.RestoreAsync(saved);
        }

        var store = _stores[snapshot.Store];
        var path = _files[$"snapshot-{snapshot.Number}"];
        if (snapshot.Part == Part.Disk)
        {
            await store.SaveDiskAsync(path);
            return () => ReplaceDiskAsync(store, () => store.PutDiskBackAsync(path));
        }

        await store.BackUpAsync(path);
        return () => ReplaceDiskAsync(store, () => store.RestoreAsync(path));
    }

    public Task EmptyDiskAsync(string store) => ReplaceDiskAsync(_stores[store], () => Task.CompletedTask);

    // The processes keep the real time, so only the set-aside files grow older.
    public async Task PassMonthAsync()
    {
        var folders = SetAsideFolders.Select(one => one.Folder).Where(System.IO.Directory.Exists);
        foreach (var path in folders.SelectMany(folder => System.IO.Directory.GetFiles(folder, "*.json")))
        {
            var file = JsonNode.Parse(await File.ReadAllTextAsync(path))!;
            file["ends"] = ((DateTimeOffset?)file["ends"])?.AddDays(-30);
            await File.WriteAllTextAsync(path, file.ToJsonString());
        }
    }

    // A store may still be carrying out the last request of a frozen or dead command. So a look may fail, and is repeated.
    public async Task<IReadOnlyList<Find>> LookAsync()
    {
        IReadOnlyList<Find> finds = [];
        Exception? problem = null;
        await Eventually.TrueAsync(TryAsync, () => $"{problem}", everyMilliseconds: 200, within: TimeSpan.FromSeconds(30));
        return finds;

        async Task<bool> TryAsync()
        {
            problem = await Xunit.Record.ExceptionAsync(async () => finds = await LookOnceAsync());
            return problem is null;
        }
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_processes.Select(process => process.DisposeAsync().AsTask()));
        await Task.WhenAll(_stores.Values.Select(store => store.KillAsync()));
        await _consul.DisposeAsync();
        _files.Dispose();
    }

    private async Task<List<Find>> LookOnceAsync()
    {
        var finds = new List<Find>();
        foreach (var store in _stores.Values)
        {
            foreach (var user in Site.Users)
            {
                finds.AddRange(await store.LookAsync(user));
            }
        }

        if (_site.Flaw == Flaw.PublicFolder)
        {
            finds.AddRange(await First.LookAsync(Site.Everybody));
        }

        // Last, because mail may be on its way from a store to here.
        finds.AddRange(SetAsideFolders.SelectMany(one => Letters.SetAsideIn(one.Folder, one.Store)));
        return finds;
    }

    private MailProxyProcess Run(string line)
    {
        _processes.Add(SiteFiles.Start(line.Split(' '), _config));
        return _processes[^1];
    }

    // A proxy's session has the behavior "delete".
    private async Task<List<string>> CommandSessionsAsync() =>
        [.. (await _consul.ListAsync("session/list")).Where(one => (string?)one["Behavior"] == "release").Select(one => $"{one["ID"]}")];

    private Task AwaitStoresAsync() => Eventually.TrueAsync(async () =>
        (await _consul.ListAsync("health/service/mail-store")).Count(IsUp) == _stores.Count, everyMilliseconds: 100);

    private static bool IsUp(JsonNode service) => service["Checks"]!.AsArray().All(check => (string?)check!["Status"] != "critical");

    private async Task ReplaceDiskAsync(RealStore store, Func<Task> fill)
    {
        var sharing = _stores.Values.Where(other => other.Disk == store.Disk).ToList();
        await Task.WhenAll(sharing.Select(one => one.KillAsync()));
        store.EmptyDisk();
        await fill();
        await store.AdoptDiskAsync();
        await Task.WhenAll(sharing.Select(one => one.StartAsync()));
        await AwaitStoresAsync();
    }
}
