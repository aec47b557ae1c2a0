using System.Diagnostics;
using System.Text;
using MailProxy.Directory.Passwords;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.Directory.Tests.Passwords;

/// <summary>Runs real password tools such as doveadm, if they are installed. MailProxy must accept their hashes, and they must accept MailProxy's.</summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class ForeignToolTests
{
    private const string Password = "pässwörd \"x\" %n";

    [Theory]
    [InlineData("PLAIN")]
    [InlineData("CLEARTEXT")]
    [InlineData("PLAIN.B64")]
    [InlineData("MD5")]
    [InlineData("SMD5")]
    [InlineData("LDAP-MD5")]
    [InlineData("PLAIN-MD5")]
    [InlineData("CRAM-MD5")]
    [InlineData("HMAC-MD5")]
    [InlineData("SHA512-CRYPT.B64")]
    [InlineData("SHA512-CRYPT.HEX")]
    [InlineData("SHA")]
    [InlineData("SSHA")]
    [InlineData("SSHA.HEX")]
    [InlineData("SHA256")]
    [InlineData("SSHA256")]
    [InlineData("SSHA256.B64")]
    [InlineData("SHA512")]
    [InlineData("SHA512.HEX")]
    [InlineData("SSHA512")]
    [InlineData("CRYPT")]
    [InlineData("MD5-CRYPT")]
    [InlineData("SHA256-CRYPT")]
    [InlineData("SHA512-CRYPT")]
    [InlineData("BLF-CRYPT")]
    [InlineData("DES-CRYPT")]
    [InlineData("PBKDF2")]
    [InlineData("SCRAM-SHA-1")]
    [InlineData("SCRAM-SHA-256")]
    [InlineData("ARGON2I")]
    [InlineData("ARGON2ID")]
    public void What_doveadm_writes_is_read(string scheme)
    {
        // doveadm needs a configuration file, but uses nothing from it.
        var stored = Run("doveadm", "-c", "/dev/null", "pw", "-s", scheme, "-p", Password);

        Matches(stored);
    }

    [Theory]
    [InlineData("{MD5}", "")]
    [InlineData("{SMD5}", "")]
    [InlineData("{ARGON2}", "argon2")]
    [InlineData("{SHA}", "")]
    [InlineData("{SSHA}", "")]
    [InlineData("{CRYPT}", "")]
    [InlineData("{SSHA256}", "pw-sha2")]
    [InlineData("{SSHA384}", "pw-sha2")]
    [InlineData("{SHA512}", "pw-sha2")]
    [InlineData("{SSHA512}", "pw-sha2")]
    [InlineData("{PBKDF2}", "pw-pbkdf2")]
    [InlineData("{PBKDF2-SHA1}", "pw-pbkdf2")]
    [InlineData("{PBKDF2-SHA256}", "pw-pbkdf2")]
    [InlineData("{PBKDF2-SHA512}", "pw-pbkdf2")]
    public void What_slappasswd_writes_is_read(string scheme, string module)
    {
        // These schemes are built in since OpenLDAP 2.6. Older versions need a module for each, and slappasswd reports a missing module when it exits.
        string[] load = module.Length == 0 ? [] : ["-o", $"module-load={module}"];

        Matches(Run("slappasswd", [.. load, "-n", "-h", scheme, "-s", Password]));
    }

    [Fact]
    public void Doveadm_agrees_about_a_wrong_password()
    {
        var stored = Run("doveadm", "-c", "/dev/null", "pw", "-s", "SSHA512", "-p", "another");

        Assert.True(PasswordParser.TryParse(stored, out var hash, out var error), error);
        Assert.False(hash.Verify(Encoding.UTF8.GetBytes(Password)));
    }

    private static void Matches(string stored)
    {
        Assert.SkipWhen(
            stored.Contains("CRYPT", StringComparison.Ordinal) && !LibCrypt.Supports(CryptMethod.Des), "libxcrypt (libcrypt.so.1) is not installed");
        Assert.True(PasswordParser.TryParse(stored, out var hash, out var error), $"{stored} {error}");
        Assert.True(hash.Verify(Encoding.UTF8.GetBytes(Password)), stored);
        // The extra character goes at the beginning, because traditional crypt uses only the first eight octets.
        Assert.False(hash.Verify(Encoding.UTF8.GetBytes("x" + Password)), stored);
    }

    /// <summary>The first line of a program's output. Skips the test if the program is not installed.</summary>
    private static string Run(string program, params string[] arguments)
    {
        var file = Programs.Find(program);
        Assert.SkipWhen(file is null, $"{program} is not installed");

        var start = new ProcessStartInfo(file, arguments) { RedirectStandardOutput = true, RedirectStandardError = true };
        using var process = Process.Start(start)!;
        var errors = process.StandardError.ReadToEndAsync(TestContext.Current.CancellationToken);
        var output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        Assert.True(process.ExitCode == 0, $"{program} ended with {process.ExitCode}: {output} {errors.Result}");
        return output.Split('\n')[0].TrimEnd();
    }
}
