using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Clients;

[Collection(nameof(ClientsCollection))]
[Trait(Tier.Name, Tier.Servers)]
public sealed class SieveConnectTests(DevClusterFixture cluster)
{
    [Fact]
    public async Task A_script_that_is_uploaded_through_the_proxy_filters_new_mail()
    {
        ForeignProgram.Require("sieve-connect", "swaks");
        var user = cluster.TakeUser("store-2");
        using var folder = new TempDirectory();
        await File.WriteAllTextAsync(folder.File("script"), "require \"fileinto\";\nif header :is \"subject\" \"junk\" { fileinto \"Junk\"; }\n");
        (await SieveAsync(user, "--upload", "--localsieve", folder.File("script"), "--remotesieve", "main")).Expect(0);
        (await SieveAsync(user, "--activate", "--remotesieve", "main")).Expect(0);

        foreach (var subject in new[] { "junk", "wanted" })
        {
            (await ForeignProgram.RunAsync(
                "swaks", ["--server", $"127.0.0.1:{cluster.Port(25)}", "--from", "me@example.net", "--to", user, "--h-Subject", subject])).Expect(0);
        }

        var kept = Assert.Single(await MailClients.ReadInboxAsync(cluster, user));
        Assert.Contains("Subject: wanted", System.Text.Encoding.Latin1.GetString(kept), StringComparison.Ordinal);
    }

    private Task<ProgramResult> SieveAsync(string user, params string[] arguments) => ForeignProgram.RunAsync(
        "sieve-connect",
        [
            "--nosrv", "--server", "localhost", "--port", cluster.PortText(4190), "--user", user, "--authmech", "PLAIN", "--passwordfd", "0", "--tlscafile",
            cluster.Authority, "--noclearauth", .. arguments,
        ],
        "secret\n");
}
