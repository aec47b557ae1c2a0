using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Package;

/// <summary>The Debian package of the program under test. It is built once for all tests.</summary>
internal static class BuiltPackage
{
    private static readonly Lazy<Task<string>> Packing = new(PackAsync);

    /// <summary>The folder that deploy/program/build has created. If there is none, the test is skipped.</summary>
    public static string Program
    {
        get
        {
            Assert.SkipWhen(MailProxyProcess.Packed is null, "needs the packed program: run tests/run --servers, or set TESTED_PROGRAM");
            return MailProxyProcess.Packed;
        }
    }

    public static Task<string> FileAsync()
    {
        _ = Program;
        ForeignProgram.Require("dpkg-deb");
        return Packing.Value;
    }

    // Use the fastest compression. A release uses a compression that gives a smaller file.
    private static async Task<string> PackAsync() => (await ForeignProgram.RunAsync(
        ShippedFile.Path("deploy", "deb", "build"), ["--program", Program, "--output", Path.Combine(Program, "package")],
        environment: new Dictionary<string, string> { ["DPKG_DEB_COMPRESSOR_TYPE"] = "zstd", ["DPKG_DEB_COMPRESSOR_LEVEL"] = "1" })).Expect(0).Output.Trim();
}
