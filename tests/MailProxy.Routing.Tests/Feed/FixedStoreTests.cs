using MailProxy.Routing.Catalog;
using MailProxy.Routing.Consul.Client.Model;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.Routing.Tests.Feed;

/// <summary>Each reference store's token can write the registrations of all stores.</summary>
public sealed class FixedStoreTests
{
    [Theory]
    [InlineData("192.0.2.66", "starttls", "master", "allows only 2001:DB8::7")]
    [InlineData("2001:db8::7", "none", "master", "tls=none")]
    [InlineData("2001:db8::7", "starttls", "password", "only login=master")]
    public async Task A_registration_that_contradicts_the_settings_is_ignored_and_reported(string address, string tls, string login, string problem)
    {
        await using var cluster = await RunningCluster.StartAsync();
        cluster.Service.Fix([new("old", ["2001:DB8::7"], "master")]);
        await RegisterAsync(cluster, "2001:db8::7", new() { ["imap"] = "143" });
        await Eventually.TrueAsync(() => Describe(cluster) == "2001:db8::7 StartTls master");

        await RegisterAsync(cluster, address, new() { ["imap"] = "143", ["tls"] = tls, ["login"] = login });

        await Eventually.TrueAsync(() => cluster.Service.Problems.Any(text => text.Contains(problem, StringComparison.Ordinal)));
        Assert.Equal("2001:db8::7 StartTls master", Describe(cluster));
    }

    [Fact]
    public async Task Changed_settings_apply_without_a_change_in_consul()
    {
        await using var cluster = await RunningCluster.StartAsync();
        await RegisterAsync(cluster, "192.0.2.8", new() { ["imap"] = "143", ["login"] = "master" });
        await Eventually.TrueAsync(() => Describe(cluster) is not null);

        cluster.Service.Fix([new("old", ["192.0.2.7"], null)]);
        Assert.Null(Describe(cluster));

        cluster.Service.Fix([new("old", ["192.0.2.7", "192.0.2.8"], null)]);
        Assert.Equal("192.0.2.8 StartTls master", Describe(cluster));
    }

    private static string? Describe(RunningCluster cluster) =>
        cluster.Router.Stores.FirstOrDefault(store => store.Id == "old") is { } old ? $"{old.Address} {old.Tls} {old.Login}" : null;

    private static Task RegisterAsync(RunningCluster cluster, string address, Dictionary<string, string> meta) =>
        cluster.Consul.Agent.RegisterServiceAsync(
            new ServiceDefinition { Id = "old", Name = "mail-store", Address = address, Meta = meta }, CancellationToken.None);
}
