using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using MailProxy.Testing;
using MailProxy.Transport.Tls;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MailProxy.Transport.Tests.Tls;

public sealed class CertificateChoiceTests : IDisposable
{
    private static readonly DateTimeOffset Now = new(2026, 1, 2, 3, 4, 5, TimeSpan.Zero);
    private static readonly RSA Rsa = RSA.Create(2048);

    private readonly TestFiles _files = new();
    private readonly FakeTimeProvider _time = new(Now);

    public void Dispose() => _files.Dispose();

    // Each certificate is written as its names below example.org, followed by its properties. The last argument has the positions of the chosen ones.
    [Theory]
    [InlineData("a, a", "a", "0")]
    [InlineData("a expired, a", "A", "1")]
    [InlineData("a future, a", "a", "1")]
    [InlineData("a client, a", "a", "1")]
    [InlineData("a expired, a future", "a", "0")]
    [InlineData("b, a expired", "a", "1")]
    [InlineData("*, a", "a", "1")]
    [InlineData("a expired, *", "a", "1")]
    [InlineData("* expired, a expired", "a", "1")]
    [InlineData("b, * expired, *", "a", "2")]
    [InlineData("b, *", "x.a", "0")]
    [InlineData("a, a rsa", "a", "0 1")]
    [InlineData("a expired, a rsa", "a", "1")]
    [InlineData("a, a rsa expired, a rsa", "a", "0 2")]
    [InlineData("a, a rsa expired, * rsa", "a", "0 2")]
    [InlineData("a rsa, *", "a", "0")]
    [InlineData("a expired, b, a", null, "2")]
    [InlineData("a+b expired, c, b", null, "2")]
    [InlineData("a expired, b", "unknown", "1")]
    [InlineData("a expired, b expired", null, "0")]
    [InlineData("a, a provided", "a", "1")]
    [InlineData("a, a provided", null, "1")]
    [InlineData("b, a provided", null, "0")]
    [InlineData("a, a provided expired", "a", "0")]
    [InlineData("a placeholder rsa, a", "a", "1")]
    [InlineData("a placeholder, *", "a", "1")]
    [InlineData("a placeholder, b", "a", "0")]
    [InlineData("a placeholder", null, "0")]
    public void A_valid_certificate_comes_first(string certificates, string? name, string expected)
    {
        var all = certificates.Split(", ").Select(Make).ToList();
        var settings = new TlsServerSettings([.. all.Select(one => one.Certificate)], [])
        {
            Provided = all.Find(one => one.IsPlaceholder || one.Origin.Contains("provided", StringComparison.Ordinal)),
        };
        var chosen = new CertificateChoice(settings).For(name is null ? null : $"{name}.example.org", Now);
        Assert.Equal(expected, string.Join(' ', chosen.Select(one => all.FindIndex(other => ReferenceEquals(other.Certificate, one)))));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_file_that_was_not_yet_valid_is_used_when_its_time_has_come(bool isInFolder)
    {
        var named = _files.Options("a");
        using var files = new ServerTlsFiles(isInFolder ? new TlsOptions { Folder = _files.Directory.Path } : named, NullLogger.Instance, _time);
        _files.Renew("a", Now.AddDays(90), Now.AddMinutes(2));
        _time.Advance(ServerTlsFiles.Interval);
        Assert.Contains("is not valid before", files.Refusal, StringComparison.Ordinal);
        Assert.Equal(TestAuthority.NotAfter, EndOf(files));

        _time.Advance(TimeSpan.FromMinutes(2));
        Assert.Equal((null, Now.AddDays(90)), (files.Refusal, EndOf(files)));
    }

    [Fact]
    public void A_client_certificate_that_was_not_yet_valid_is_used_when_its_time_has_come()
    {
        var (path, key) = _files.Renew("a");
        using var file = new FollowedFile<X509Certificate2>(path, Load, NullLogger.Instance, _time);
        _files.Renew("a", Now.AddDays(90), Now.AddMinutes(2));
        _time.Advance(ServerTlsFiles.Interval);
        Assert.NotNull(file.Refusal);
        _time.Advance(TimeSpan.FromMinutes(2));
        Assert.Equal((null, Now.AddDays(90).UtcDateTime), (file.Refusal, file.Current.NotAfter.ToUniversalTime()));

        X509Certificate2 Load(string name) =>
            CertificateFitness.RefusalOf(PemFiles.LoadWithKey(name, key), name, CertificateUse.Authority, _time.GetUtcNow()) is { } refusal
                ? throw refusal
                : PemFiles.LoadWithKey(name, key);
    }

    [Fact]
    public void The_next_certificate_can_be_added_before_its_first_day()
    {
        using var later = new TestFiles();
        var (certificate, key) = _files.Renew("a", Now.AddDays(2));
        using var files = new ServerTlsFiles(new TlsOptions { Certificate = certificate, Key = key }, NullLogger.Instance, _time);
        var next = later.Renew("a", Now.AddDays(90), Now.AddDays(1));
        files.Use(new TlsOptions { Certificate = certificate, Key = key, Additional = { new() { Certificate = next.Certificate, Key = next.Key } } });
        Assert.Equal(Now.AddDays(2), EndOf(files));
        _time.Advance(TimeSpan.FromDays(2.1));
        Assert.Equal(Now.AddDays(90), EndOf(files));

        // The expired file does not block reloads, and does not make a second expired one acceptable.
        files.Reload();
        Assert.Null(files.Refusal);
        later.Renew("a", Now);
        files.Reload();
        Assert.Contains("expired", files.Refusal, StringComparison.Ordinal);
        Assert.Equal(Now.AddDays(90), EndOf(files));
    }

    private static DateTimeOffset EndOf(ServerTlsFiles files) => files.Tls.CertificateFor("a.example.org").TargetCertificate.NotAfter.ToUniversalTime();

    private static ServerCertificate Make(string text)
    {
        var words = text.Split(' ');
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = words.Contains("rsa")
            ? new CertificateRequest("CN=test", Rsa, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1)
            : new CertificateRequest("CN=test", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        Array.ForEach(words[0].Split('+'), name => names.AddDnsName($"{name}.example.org"));
        request.CertificateExtensions.Add(names.Build());
        var usage = words.Contains("client") ? CertificateFitness.ClientAuthentication : CertificateFitness.ServerAuthentication;
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([new Oid(usage)], critical: false));
        var start = Now.AddDays(words.Contains("expired") ? -91 : words.Contains("future") ? 1 : -1);
        return new ServerCertificate(request.CreateSelfSigned(start, start.AddDays(90)), null, text) { IsPlaceholder = words.Contains("placeholder") };
    }
}
