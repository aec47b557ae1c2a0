using MailProxy.EndToEnd.Tests.Certificates;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Package;

/// <summary>Validates the file for Docker Compose against its schema. tests/deployment/bare-debian builds the image.</summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class ContainerTests : IDisposable
{
    private readonly OpenSslFolder _files = new();

    public void Dispose() => _files.Dispose();

    [Fact]
    public async Task Docker_compose_accepts_its_file_and_finds_a_typing_error()
    {
        ForeignProgram.Require("docker-compose");
        var output = await _files.RunAsync($"""
            docker-compose --file {Shipped("compose.yaml")} config --quiet
            sed s/stop_grace_period/stop_grace_periodx/ {Shipped("compose.yaml")} > compose.yaml
            docker-compose --file compose.yaml config --quiet 2>&1 || echo refused
            """);
        Assert.Matches("(?s)stop_grace_periodx.*refused", output);
    }

    private static string Shipped(string name) => ShippedFile.Path("deploy", "containers", name);
}
