using MailProxy.Routing.Catalog;
using MailProxy.Routing.Consul;
using MailProxy.Routing.Consul.Client.Model;
using MailProxy.Routing.Consul.Feeds;
using MailProxy.Routing.Consul.Registration;
using MailProxy.Routing.Tests.Registration;
using MailProxy.Routing.Tests.Watch;
using MailProxy.Runtime;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.Routing.Tests.Contract;

/// <summary>A real agent holds a check's new output back for at least 150 s, unless the status changes too.</summary>
public sealed class WarningContract(ConsulTargets targets) : IClassFixture<ConsulTargets>
{
    private static readonly StoreWarning Certificate = new(StoreWarningCode.CertificateEnds, "Soon.");
    private static readonly StoreWarning Database = new(StoreWarningCode.DatabaseFailed, "Broken.");
    private static readonly StoreWarning Standby = new(StoreWarningCode.NoStandby, "Alone.");

    private readonly string _id = $"store-{Guid.NewGuid():N}";

    public static TheoryData<ConsulTarget> Targets => ConsulTargets.Restartable;

    [Theory, MemberData(nameof(Targets))]
    public async Task A_warning_that_joins_leaves_or_replaces_another_is_in_the_catalog_after_one_report(ConsulTarget target)
    {
        StoreWarning[][] steps = [[Certificate], [Database, Certificate], [Certificate], [Standby], []];
        StoreWarning[] warnings = [];
        var time = new PauseWatchingTime();
        var store = new StoreRegistrationOptions
        {
            StoreId = _id,
            Address = "127.0.0.1",
            Ports = new Dictionary<StoreService, int> { [StoreService.Imap] = 10143 },
            Ttl = TimeSpan.FromSeconds(24),
            Warnings = () => warnings,
        };
        await using var registration = new StoreRegistration(
            targets.Client(target), _id, store, new ScriptedProbe(), new RecordingLogger(), time, new Random(1));
        registration.Start();
        await time.SeePauseAsync();

        foreach (var step in steps)
        {
            warnings = step;
            time.Advance(store.Ttl / 3);
            await time.SeePauseAsync();

            await SeeAsync(target, step.Length == 0 ? HealthStatus.Passing : HealthStatus.Warning, CheckOutput.Write(step) ?? "");
        }
    }

    [Theory, MemberData(nameof(Targets))]
    public async Task A_proxy_keeps_the_warning_in_the_moment_in_which_the_check_passes(ConsulTarget target)
    {
        var output = CheckOutput.Write([Database])!;
        using var consul = targets.Client(target);
        await consul.Agent.RegisterServiceAsync(RunningCluster.Store(_id) with { Name = _id }, CancellationToken.None);
        foreach (var status in new[] { HealthStatus.Warning, HealthStatus.Passing })
        {
            await consul.Agent.UpdateCheckAsync($"service:{_id}", new CheckUpdate(status, output), CancellationToken.None);

            var instance = await SeeAsync(target, status, output);

            Assert.EndsWith(Database.Text, StoreInstanceReader.Judge(instance).Detail, StringComparison.Ordinal);
        }
    }

    private async Task<ServiceHealth> SeeAsync(ConsulTarget target, string status, string output)
    {
        using var consul = targets.Client(target);
        ServiceHealth? instance = null;
        await Eventually.TrueAsync(
            async () =>
            {
                instance = (await consul.Health.ServiceAsync(_id, default, CancellationToken.None)).Value.SingleOrDefault();
                var check = instance?.Checks.SingleOrDefault(one => one.ServiceId == _id);
                return check?.Status == status && check.Output == output;
            },
            () => $"The catalog lacks {status}: {output}",
            within: TimeSpan.FromSeconds(30));
        return instance!;
    }
}
