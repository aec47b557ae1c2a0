using System.Diagnostics;
using System.Security.Cryptography.X509Certificates;
using MailProxy.Certificates.Ocsp;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Certificates;

/// <summary>OCSP stapling, with <c>openssl ocsp</c> as the CA's responder.</summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class OcspTests : IDisposable
{
    private const string Respond = "openssl ocsp -index index -CA ca.crt -ndays 4";

    private readonly OpenSslFolder _files = new();
    private readonly int _port = HeldPort.Take();

    public void Dispose() => _files.Dispose();

    [Fact]
    public async Task Each_certificate_comes_with_its_own_answer_and_a_revoked_one_is_reported()
    {
        await IssueAsync();
        await using var responder = new Responder(_files.Folder.Path, $"exec {Respond} -rsigner responder.crt -rkey responder.key -port {_port} -ignore_err");
        await responder.SeeAsync("waiting for OCSP client connections");
        await using var proxy = await SmallProxy.StartWithAsync(
            await SmallProxy.ConfigureAsync(_files.Folder, "auto", 1), "Listeners:0:Tls=implicit", "Tls:Folder=all", "Tls:OcspStapling=true");
        await proxy.Process.SeeTwiceAsync("OCSP: the answer for mail.example.org is valid until");
        await proxy.Process.SeeAsync("the certificate is revoked");
        foreach (var (options, serial) in new[] { ("", "11"), ("-tls1_2", "11"), ("-tls1_2 -cipher aRSA", "12"), ("-sigalgs rsa_pss_rsae_sha256", "12") })
        {
            Assert.Matches($@"Serial Number: {serial}\s+Cert Status: good", await _files.ConnectAsync(proxy.Port, $"-status {options}"));
        }

        Assert.Contains("no response sent", await _files.ConnectAsync(proxy.Port, "-status -servername revoked.example"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("ca", "ec", 0, null)]
    [InlineData("responder", "ec", 3, null)]
    [InlineData("ca", "ec", 5, "not valid now")]
    [InlineData("ca", "ec", -1, "not valid now")]
    [InlineData("all/ec", "ec", 0, "not signed by the certificate's CA")]
    [InlineData("ca", "revoked", 0, "about another certificate")]
    public async Task Only_a_current_answer_of_the_ca_about_this_certificate_is_used(string signer, string about, int days, string? problem)
    {
        await IssueAsync(withRsa: false);
        await _files.RunAsync($"{Respond} -rsigner {signer}.crt -rkey {signer}.key -issuer ca.crt -cert all/{about}.crt -no_nonce -noverify -respout answer");
        var question = new OcspQuestion(Load("all/ec.crt"), Load("ca.crt"));
        var answer = await File.ReadAllBytesAsync(_files.File("answer"), TestContext.Current.CancellationToken);
        var verdict = question.Judge(answer, DateTimeOffset.UtcNow.AddDays(days));
        Assert.True(problem is null ? verdict.Problem is null : verdict.Problem?.Contains(problem, StringComparison.Ordinal), verdict.Problem);
        Assert.All(Enumerable.Range(0, answer.Length), length => Assert.NotNull(question.Judge(answer[..length], DateTimeOffset.UtcNow).Problem));
    }

    private X509Certificate2 Load(string name) => X509Certificate2.CreateFromPem(File.ReadAllText(_files.File(name)));

    private Task<string> IssueAsync(bool withRsa = true) => _files.RunAsync($"""
        mkdir all; issue ca ec CA; issue responder ec responder ca -addext extendedKeyUsage=OCSPSigning
        url='-addext authorityInfoAccess=OCSP;URI:http://127.0.0.1:{_port}'
        issue all/ec ec mail.example.org ca $url -set_serial 0x11
        {(withRsa ? "issue all/rsa rsa mail.example.org ca $url -set_serial 0x12" : "")}
        issue all/revoked ec revoked.example ca $url -set_serial 0x13
        printf 'V\t491231000000Z\t\t11\tx\t/CN=a\nV\t491231000000Z\t\t12\tx\t/CN=b\nR\t491231000000Z\t250101000000Z\t13\tx\t/CN=c\n' > index
        """);

    private sealed class Responder(string folder, string command) : WatchedProcess(new ProcessStartInfo("sh", ["-c", command]) { WorkingDirectory = folder });
}
