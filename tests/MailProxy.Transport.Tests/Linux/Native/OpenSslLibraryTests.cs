using MailProxy.Transport.Linux.OpenSsl;
using Xunit;

namespace MailProxy.Transport.Tests.Linux.Native;

public sealed class OpenSslLibraryTests
{
    private const ulong Good = 0x300000B0;

    [Fact]
    public void Every_function_that_is_called_is_checked()
    {
        // The list includes a function without marshalling, a function with marshalling, and functions of both libraries.
        Assert.Contains((LibSsl.Name, "SSL_read"), OpenSslLibrary.Entries);
        Assert.Contains((LibSsl.Name, "SSL_CTX_set_tlsext_ticket_key_evp_cb"), OpenSslLibrary.Entries);
        Assert.Contains((LibCrypto.Name, "X509_VERIFY_PARAM_set1_host"), OpenSslLibrary.Entries);
        Assert.Equal(OpenSslLibrary.Entries.Count, OpenSslLibrary.Entries.Distinct().Count());
        Assert.True(OpenSslLibrary.Entries.Count > 60);
    }

    [Theory]
    [InlineData(0x30000000)]
    [InlineData(0x300000B0)]
    [InlineData(0x30500010)]
    [InlineData(0x40000010)]
    public void A_complete_library_of_version_3_or_4_is_accepted(ulong version) => Assert.Null(OpenSslLibrary.ProblemWith((_, _) => true, () => version));

    [Fact]
    public void Clients_have_a_library_context_of_their_own_before_version_3_2()
    {
        Assert.SkipUnless(MailProxy.Transport.Linux.LinuxSupport.Problem is null, "needs the Linux transport");
        Assert.Equal(LibCrypto.OpenSSL_version_num() < 0x30200000, ClientLibrary.Handle != 0);
    }

    [Fact]
    public void A_missing_function_is_named() => Assert.Equal(
        "This system's OpenSSL lacks SSL_CTX_set_tlsext_ticket_key_evp_cb; install OpenSSL 3 or 4 (on Debian the package libssl3) or use Transport: portable.",
        OpenSslLibrary.ProblemWith((_, name) => name != "SSL_CTX_set_tlsext_ticket_key_evp_cb", () => Good));

    [Fact]
    public void The_version_of_a_library_without_any_function_is_not_read()
    {
        var problem = OpenSslLibrary.ProblemWith((_, _) => false, () => throw new EntryPointNotFoundException());
        Assert.Contains($" and {OpenSslLibrary.Entries.Count - 1} more;", problem, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0x1010117F, "1.1")]
    [InlineData(0x2080000F, "2.8")]
    public void The_version_of_an_older_library_is_named(ulong version, string told) => Assert.Equal(
        $"This system's OpenSSL is version {told}; install OpenSSL 3 or 4 (on Debian the package libssl3) or use Transport: portable.",
        OpenSslLibrary.ProblemWith((_, _) => true, () => version));
}
