using MailProxy.EndToEnd.Tests.Certificates;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Package;

/// <summary>Validates the files for Kubernetes and Docker Compose against their schemas. tests/deployment/bare-debian builds the image.</summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class ContainerTests : IDisposable
{
    private readonly OpenSslFolder _files = new();

    public void Dispose() => _files.Dispose();

    [Fact]
    public async Task The_kubernetes_manifests_have_only_known_fields_and_their_configuration_is_valid()
    {
        Assert.SkipUnless(System.IO.Directory.Exists("/usr/lib/python3/dist-packages/kubernetes"), "python3-kubernetes is not installed");
        var check = $"/usr/bin/python3 {ShippedFile.Path("tests", "MailProxy.EndToEnd.Tests", "Package", "check-kubernetes.py")}";
        var output = await _files.RunAsync($"""
            sed s/preStop/preStart/ {Shipped("kubernetes.yaml")} | {check} 2>&1 || true
            {check} < {Shipped("kubernetes.yaml")} > proxy.json
            mkdir tls admin secrets; issue tls/tls ec mail.example.org; echo secret > secrets/master.password
            issue admin/ca ec authority; issue admin/tls ec mailproxy-0.mailproxy-admin.mail.svc admin/ca; cp admin/ca.crt secrets/consul-ca.pem
            openssl rand -hex 16 > secrets/admin.token; openssl rand -hex 16 > secrets/consul.token
            export POD_NAMESPACE=mail
            cp {ShippedFile.Path("config", "users.example.json")} secrets/users.json
            POD_NAME=mailproxy-0 POD_IP=192.0.2.11 HOST_IP=192.0.2.1 {string.Join(' ', MailProxyProcess.Command)} check proxy.json
            POD_NAME=mailproxy-0 POD_IP=2001:db8::11 HOST_IP=2001:db8::1 {string.Join(' ', MailProxyProcess.Command)} check proxy.json
            """);
        Assert.Matches("(?s)preStart is unknown.*a valid proxy configuration", output);
    }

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
