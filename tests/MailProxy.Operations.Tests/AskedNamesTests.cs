using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using MailProxy.Proxy.Traffic;
using MailProxy.Transport.Tls;
using Microsoft.Extensions.Time.Testing;

namespace MailProxy.Operations.Tests;

public sealed class AskedNamesTests
{
    private readonly FakeTimeProvider _time = new();

    [Theory]
    [InlineData("imap.example.org", "www.example.org", "imap.example.org")]
    [InlineData("*.example.org", "mail.example.org", "imap.example.org")]
    [InlineData("imap.example.org", "*.example.org", "")]
    [InlineData("imap.example.org unused.example.org", "imap.example.org", "")]
    [InlineData("mail.example.org", "www.example.org", "")]
    public void A_name_is_lost_if_users_ask_for_it_and_the_old_certificate_had_it(string old, string renewed, string lost)
    {
        var names = new AskedNames(_time);
        Assert.Empty(names.FindLost(SettingsFor(old)));
        names.Add("imap.example.org", _time.GetTimestamp());

        var settings = SettingsFor(renewed);
        Assert.Equal(lost, string.Concat(names.FindLost(settings)));
        _time.Advance(TimeSpan.FromDays(3));
        Assert.Equal(lost, string.Concat(names.FindLost(settings)));
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.Empty(names.FindLost(settings));
    }

    private static TlsServerSettings SettingsFor(string names)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=test", key, HashAlgorithmName.SHA256);
        var alternatives = new SubjectAlternativeNameBuilder();
        Array.ForEach(names.Split(' '), alternatives.AddDnsName);
        request.CertificateExtensions.Add(alternatives.Build());
        return new([request.CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(70))], []);
    }
}
