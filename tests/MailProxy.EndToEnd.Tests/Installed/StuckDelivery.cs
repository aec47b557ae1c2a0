using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Installed;

/// <summary>A message whose sender has fallen silent. Within Relay:SenderPatience the proxy confirms no hold, so a move of this user stands still.</summary>
internal sealed class StuckDelivery(InstalledCluster cluster, string user, MailSender sender) : IAsyncDisposable
{
    public static async Task<StuckDelivery> BeginAsync(InstalledCluster cluster, string user)
    {
        var sender = await MailSender.ConnectAsync(cluster.Port(25));
        foreach (var command in new[] { "MAIL FROM:<me@example.net>", $"RCPT TO:<{user}>", "DATA" })
        {
            Assert.Matches("^[23]", await sender.CommandAsync(command));
        }

        return new(cluster, user, sender);
    }

    public Task HeldAsync() =>
        Eventually.TrueAsync(async () => (await cluster.Consul.ReadAsync($"users/{user}")).Contains("held", StringComparison.Ordinal), () => cluster.Logs);

    public ValueTask DisposeAsync() => sender.DisposeAsync();
}
