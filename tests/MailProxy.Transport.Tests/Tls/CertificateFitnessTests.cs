using System.Security.Cryptography.X509Certificates;
using MailProxy.Testing;
using MailProxy.Transport.Tls;
using Xunit;

namespace MailProxy.Transport.Tests.Tls;

public sealed class CertificateFitnessTests
{
    private static readonly DateTimeOffset Now = new(2026, 3, 1, 12, 0, 0, TimeSpan.Zero);
    private static readonly CertificateIssuer Issuer = new TestAuthority().Issuer;

    [Theory]
    [InlineData(-90, 10, null)]
    [InlineData(-90, -3, "expired at 2026-02-26 12:00:00Z, 3 days ago")]
    [InlineData(2, 90, "is not valid before 2026-03-03 12:00:00Z, by this machine's clock")]
    public void The_validity_period_is_checked(int from, int to, string? fault)
    {
        using var certificate = Server(from, to);
        Assert.Equal(fault, CertificateFitness.FindFault(certificate, CertificateUse.Server, Now));
        Assert.Equal(fault, CertificateFitness.FindFault(certificate, CertificateUse.Authority, Now));
    }

    [Fact]
    public void The_extended_key_usage_must_allow_the_role()
    {
        using var client = Issuer.IssueClient("proxy-1", Now.AddDays(-1), Now.AddDays(300));
        using var server = Server(-1, 300);
        Assert.Null(CertificateFitness.FindFault(client, CertificateUse.Client, Now));
        Assert.Null(CertificateFitness.FindFault(server, CertificateUse.Server, Now));
        Assert.Equal(
            "may not be used by a server: its extended key usage is clientAuth only", CertificateFitness.FindFault(client, CertificateUse.Server, Now));
        Assert.Equal(
            "may not be used by a client: its extended key usage is serverAuth only", CertificateFitness.FindFault(server, CertificateUse.Client, Now));
    }

    [Fact]
    public void The_key_of_an_authority_cannot_be_used_for_handshakes() =>
        Assert.StartsWith(
            "may not be used for TLS: its key usage is ", CertificateFitness.FindFault(Issuer.Root, CertificateUse.Server, Now), StringComparison.Ordinal);

    [Theory]
    [InlineData(365, 31, CertificateStage.Good)]
    [InlineData(365, 30, CertificateStage.Month)]
    [InlineData(365, 8, CertificateStage.Month)]
    [InlineData(365, 7, CertificateStage.Week)]
    [InlineData(365, 1, CertificateStage.Day)]
    [InlineData(365, -1, CertificateStage.Over)]

    // There is no warning while more than a quarter of the certificate's lifetime is left.
    [InlineData(90, 23, CertificateStage.Good)]
    [InlineData(90, 22, CertificateStage.Month)]
    [InlineData(6, 2, CertificateStage.Good)]
    [InlineData(6, 1, CertificateStage.Day)]
    public void There_is_no_warning_while_renewal_is_not_late(int life, int left, CertificateStage stage)
    {
        using var certificate = Server(left - life, left);
        Assert.Equal(stage, CertificateFitness.StageOf(certificate, Now));
    }

    private static X509Certificate2 Server(int from, int to) =>
        Issuer.IssueServer("mail.example.org", ["mail.example.org"], [], Now.AddDays(from), Now.AddDays(to));
}
