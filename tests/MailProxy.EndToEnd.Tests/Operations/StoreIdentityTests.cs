using System.Net.Http.Json;
using System.Text.Json.Nodes;
using MailProxy.Dev.Agent;
using MailProxy.Routing.Consul;
using MailProxy.Routing.Consul.Client;
using MailProxy.Routing.Consul.Registration;
using MailProxy.Store.Engine;
using MailProxy.Store.Engine.Identity;
using MailProxy.Store.Hosting;
using MailProxy.Store.Mime;
using MailProxy.Testing;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Operations;

/// <summary>A store serves only from the data folder that Consul knows (docs/store-repair.md).</summary>
public sealed class StoreIdentityTests : IAsyncLifetime
{
    private const string Token = "management";
    private const string Key = "mailproxy/identities/store-1";

    private readonly TempDirectory _folder = new();
    private readonly RecordingLogger _log = new();
    private readonly FakeTimeProvider _time = new();
    private EmbeddedConsulAgent _agent = null!;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync() => _agent = await StartAgentAsync(port: 0);

    public async ValueTask DisposeAsync()
    {
        await _agent.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public async Task An_empty_folder_is_refused_and_left_empty_until_it_is_adopted()
    {
        await ServeAsync(Config("disk"));

        Assert.Contains("has no mail", await RefusalAsync(Config("empty")), StringComparison.Ordinal);
        Assert.False(Path.Exists(_folder.File("empty")));
        await ServeAsync(Config("disk"));

        Assert.True(await FolderIdentity.AdoptAsync(Config("empty").Store, "store-1", null, _log, Stop));
        await ServeAsync(Config("empty"));
        Assert.Contains("mailproxy store adopt", await RefusalAsync(Config("disk")), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_folder_of_another_store_is_refused_and_stays_that_stores()
    {
        await ServeAsync(Config("first"));
        await ServeAsync(Config("second", "store-2"));

        Assert.Contains("belongs to store-2", await RefusalAsync(Config("second")), StringComparison.Ordinal);
        await ServeAsync(Config("second", "store-2"));
    }

    [Fact]
    public async Task A_store_that_started_without_Consul_stops_before_it_registers()
    {
        await ServeAsync(Config("disk"));
        var (port, recorded) = (HeldPort.Take(), await ReadAsync());
        var config = Config("empty");
        config.Consul.Address = $"127.0.0.1:{port}";
        await using var guard = new IdentityGuard(config, _log, _time);
        await guard.LookAsync(Stop);
        await using var engine = await OpenAsync(config);
        await guard.StartAsync(engine, Stop);

        await _agent.DisposeAsync();
        _agent = await StartAgentAsync(port);
        await WriteAsync(recorded!);
        var options = new StoreRegistrationOptions
        {
            StoreId = "store-1",
            Address = "127.0.0.1",
            Ports = new Dictionary<Routing.Catalog.StoreService, int> { [Routing.Catalog.StoreService.Imap] = 143 },
            Admit = guard.AdmitAsync,
        };
        await using var registration = new StoreRegistration(config.Consul, options, NullLoggerFactory.Instance, TimeProvider.System);
        registration.Start();

        await Assert.ThrowsAsync<StoreNameTakenException>(() => registration.RegisteredAsync(Stop));
        using var consul = ConsulClients.Create(config.Consul, TimeProvider.System);
        Assert.Empty((await consul.Health.ServiceAsync("mail-store", default, Stop)).Value);
    }

    [Fact]
    public async Task A_running_store_writes_a_lost_key_again_and_warns_of_a_changed_one()
    {
        var config = Config("disk");
        await using var engine = await OpenAsync(config);
        await using var guard = new IdentityGuard(config, _log, _time);
        await guard.LookAsync(Stop);
        await guard.StartAsync(engine, Stop);
        var own = await ReadAsync();

        await WriteAsync("");
        await Eventually.TrueAsync(async () =>
        {
            _time.Advance(TimeSpan.FromMinutes(1));
            return await ReadAsync() == own;
        });

        await WriteAsync("other");
        await Eventually.TrueAsync(() =>
        {
            _time.Advance(TimeSpan.FromMinutes(1));
            return guard.Notice?.Contains("names another data folder", StringComparison.Ordinal) == true;
        });
        Assert.Equal("other", await ReadAsync());
    }

    [Theory]
    [InlineData("store-1", true)]
    [InlineData("store-2", false)]
    public async Task A_pair_may_choose_a_former_folder_of_its_store_but_no_foreign_one(string owner, bool serves)
    {
        var config = Config("disk");
        config.Pair.Role = Store.Pairs.PairRole.First;
        await using var engine = await OpenAsync(config);
        await engine.OpenUserAsync(StoreProcess.User, Stop);
        await new FolderIdentity(engine).WriteAsync(new("former", owner, IdentityStanding.Recorded, []), Stop);
        await WriteAsync("of-an-empty-disk");
        await using var guard = new IdentityGuard(config, _log, _time);
        await guard.LookAsync(Stop);

        var refusal = await Record.ExceptionAsync(() => guard.StartAsync(engine, Stop));

        Assert.Equal((serves, serves ? "former" : "of-an-empty-disk"), (refusal is null, await ReadAsync()));
    }

    [Theory]
    [InlineData("")]
    [InlineData("""key_prefix "mailproxy/" { policy = "read" }""")]
    public async Task A_store_whose_token_lacks_the_key_serves_and_warns(string rule)
    {
        using var http = new HttpClient { BaseAddress = new(_agent.Address), DefaultRequestHeaders = { { "X-Consul-Token", Token } } };
        var rules = $$"""service "mail-store" { policy = "write" }{{"\n"}}node_prefix "" { policy = "read" }{{"\n"}}{{rule}}""";
        var policy = await PutAsync("policy", new { Name = "store", Rules = rules });
        var config = Config("disk");
        config.Consul.Token = (string)(await PutAsync("token", new { Policies = new[] { new { ID = (string?)policy["ID"] } } }))["SecretID"]!;

        await ServeAsync(config);

        Assert.Contains(_log.Entries, entry => entry.Level == LogLevel.Warning && entry.Text.Contains("\"mailproxy/identities/\"", StringComparison.Ordinal));

        async Task<JsonNode> PutAsync(string what, object body)
        {
            using var answer = await http.PutAsJsonAsync($"/v1/acl/{what}", body, Stop);
            return JsonNode.Parse(await answer.Content.ReadAsStringAsync(Stop))!;
        }
    }

    [Fact]
    [Trait(Tier.Name, Tier.Slow)]
    public async Task After_the_loss_of_a_disk_the_backup_is_kept_and_a_restore_makes_the_store_start()
    {
        var (store, backup) = (new StoreProcess(_folder.File("store"), "heap", consul: _agent.Address, token: Token), _folder.File("backup.tar"));
        try
        {
            await store.StartAsync();
            Assert.True(await store.TryDeliverAsync("m1"));
            (await store.RunAsync("backup", backup)).Expect(0);
            await LoseDiskAsync();
            Assert.Contains("does not serve", (await store.RunAsync()).Expect(1).Errors, StringComparison.Ordinal);
            (await store.RunAsync("adopt")).Expect(0);
            await store.StartAsync();
            Assert.Contains("It is kept as", (await store.RunAsync("backup", backup)).Expect(0).Errors, StringComparison.Ordinal);

            var kept = Assert.Single(System.IO.Directory.GetFiles(_folder.Path, "backup.tar.kept-*"));
            await LoseDiskAsync();
            Assert.DoesNotContain("mailproxy", (await store.RunAsync("restore", kept)).Expect(0).Errors, StringComparison.Ordinal);
            await store.StartAsync();
            Assert.Equal(["m1"], (await store.TryReadAsync())!.Values);

            await LoseDiskAsync();
            await WriteAsync("store-2", $"mailproxy/users/{StoreProcess.User}");
            Assert.Contains("live at another store now: 1.", (await store.RunAsync("restore", kept)).Expect(0).Output, StringComparison.Ordinal);
            await store.StartAsync();
            Assert.False(await store.TryDeliverAsync("m2"));

            await LoseDiskAsync();
            var withoutConsul = await store.RunAsync("restore", kept, "--set", $"Consul:Address=127.0.0.1:{HeldPort.Take()}");
            Assert.Contains("Consul was not asked for the routes", withoutConsul.Expect(0).Errors, StringComparison.Ordinal);
        }
        finally
        {
            await store.KillAsync();
        }

        async Task LoseDiskAsync()
        {
            await store.KillAsync();
            System.IO.Directory.Delete(store.Data, recursive: true);
        }
    }

    private static Task<EmbeddedConsulAgent> StartAgentAsync(int port) =>
        EmbeddedConsulAgent.StartAsync(new() { Port = port, ManagementToken = Token }, NullLogger.Instance, TimeProvider.System, Stop);

    private static Task<StoreEngine> OpenAsync(StoreConfig config) =>
        StoreEngine.OpenAsync(config.Store, new MimeKitMessageAnalyzer(), NullLogger.Instance, TimeProvider.System, Stop);

    private StoreConfig Config(string folder, string name = "store-1") => new()
    {
        Node = { Name = name, HostName = "localhost", Address = "127.0.0.1" },
        Store = { Data = _folder.File(folder) },
        Listeners = [new() { Protocol = StoreProtocol.Imap, Address = "127.0.0.1", Port = 0, Tls = MailProxy.Transport.Tls.ListenerTlsMode.None }],
        Access = { AllowClearText = true },
        Consul = new ConsulOptions { Address = _agent.Address, Token = Token },
    };

    private async Task ServeAsync(StoreConfig config)
    {
        using var loggers = LoggerFactory.Create(logging => logging.AddProvider(_log.AsProvider()));
        await using var host = await StoreHost.StartAsync(config, source: null, loggers, ownsLoggers: false, TimeProvider.System, Stop);
        await host.RegisteredAsync(Stop);
    }

    private async Task<string> RefusalAsync(StoreConfig config) => (await Assert.ThrowsAsync<StoreNameTakenException>(() => ServeAsync(config))).Message;

    private async Task<string?> ReadAsync()
    {
        using var key = new IdentityKey(Config("any").Consul, "store-1", TimeProvider.System);
        return (await key.ReadAsync(Stop)).Id;
    }

    private async Task WriteAsync(string value, string key = Key)
    {
        using var consul = ConsulClients.Create(Config("any").Consul, TimeProvider.System);
        await consul.Kv.PutAsync(key, System.Text.Encoding.UTF8.GetBytes(value), Stop);
    }
}
