using System.Text.Json.Nodes;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Package;

/// <summary>Tests the tarball and the .NET tool. Also tests what the program says about itself in each form in which it is shipped.</summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class OtherFormsTests : IDisposable
{
    private const string Init = "init --folder . --host-name localhost --store reference --store-address localhost --users file --certificate self-signed";

    private readonly TempDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task The_tarball_runs_from_any_folder_without_dotnet()
    {
        var output = await RunAsync($"""
            tar -xf $(GZIP_LEVEL=1 {ShippedFile.Path("deploy", "tarball", "build")} --program {BuiltPackage.Program} --output .)
            test -e mailproxy/share/LICENSE -a -e mailproxy/share/deploy/systemd/mailproxy-proxy.service
            env -i DOTNET_ROOT=/nowhere mailproxy/mailproxy {Init}
            """);
        Assert.Contains("Checked and written", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_dotnet_tool_is_installed_and_runs_from_another_folder()
    {
        // Pack the existing build without rebuilding, because other tests are running it.
        _ = BuiltPackage.Program;
        var output = await RunAsync($"""
            BUILD_OPTIONS='--no-build --disable-build-servers' {ShippedFile.Path("deploy", "tool", "build")} --output packed
            dotnet tool install --tool-path tools --prerelease --source packed MailProxy
            tools/mailproxy {Init}
            """);
        Assert.Contains("Checked and written", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_version_comes_from_one_file_and_has_the_commit_beside_it()
    {
        ForeignProgram.Require("git");
        var output = await RunAsync($$"""
            mkdir -p src/MailProxy && cp {{ShippedFile.Path("src", "MailProxy", "Version.targets")}} src/MailProxy
            version() { dotnet msbuild src/MailProxy/Version.targets -nodeReuse:false -t:FindProgramVersion -getProperty:ProgramVersion; }
            commit() { git -c user.name=a -c user.email=a@example.org commit -q --allow-empty -m a; git rev-parse --short=8 HEAD; }
            echo 1.2.3-rc1 > VERSION; version
            git init -q 2> /dev/null; commit; git tag v9.9.9; version
            """);
        Assert.Matches(@"^1\.2\.3-rc1\n(\w{8})\n1\.2\.3-rc1\+\1\n$", output);
    }

    [Fact]
    public async Task The_installed_program_runs_without_its_checkout_and_can_be_installed_again()
    {
        var output = await RunAsync($"""
            mkdir mailproxy && cp -R {ShippedFile.Path("deploy")} mailproxy/
            mailproxy/deploy/install --prefix 'my prefix' --program {BuiltPackage.Program}
            touch 'my prefix/lib/mailproxy/stale.dll' 'my prefix/bin/other'
            mailproxy/deploy/install --prefix 'my prefix' --program {BuiltPackage.Program}
            rm -r mailproxy
            cd 'my prefix'
            test ! -e lib/mailproxy/stale.dll -a -e bin/other -a -e share/man/man1/mailproxy.1
            env -i DOTNET_ROOT=/nowhere bin/mailproxy {Init}
            bin/mailproxy --version
            """);
        Assert.Contains("Checked and written", output, StringComparison.Ordinal);
        var version = await File.ReadAllTextAsync(ShippedFile.Path("VERSION"), TestContext.Current.CancellationToken);
        Assert.Equal(version.Trim(), output.TrimEnd().Split('\n')[^1].Split('+')[0]);
    }

    [Fact]
    public async Task The_installer_leaves_a_folder_alone_that_it_did_not_make()
    {
        var output = await RunAsync($"""
            mkdir -p lib/mailproxy && echo mine > lib/mailproxy/notes
            {ShippedFile.Path("deploy", "install")} --prefix . 2>&1 || echo "exit $?"
            cat lib/mailproxy/notes
            """);
        Assert.EndsWith("lib/mailproxy has other files. Remove it, or name another prefix.\nexit 1\nmine\n", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_bill_of_materials_has_the_runtime_and_each_package_with_its_licence()
    {
        var bill = JsonNode.Parse(await File.ReadAllTextAsync(Path.Combine(BuiltPackage.Program, "share", "sbom.cdx.json"), TestContext.Current.CancellationToken))!;
        var licences = bill["components"]!.AsArray().ToDictionary(one => (string)one!["name"]!, one => (string)one!["licenses"]![0]!["expression"]!);
        Assert.Equal(("CycloneDX", "PostgreSQL", "MIT"), ((string)bill["bomFormat"]!, licences["Npgsql"], licences["Yarp.ReverseProxy"]));
        Assert.Contains(licences.Keys, name => name.StartsWith("Microsoft.NETCore.App.Runtime", StringComparison.Ordinal));
        Assert.Equal((await RunAsync($"{MailProxyProcess.Command[0]} --version")).Trim(), (string)bill["metadata"]!["component"]!["version"]!);
    }

    private async Task<string> RunAsync(string commands) =>
        (await ForeignProgram.RunAsync("bash", ["-ec", $"cd {_folder.Path}\n{commands}"], patience: TimeSpan.FromMinutes(10))).Expect(0).Output;
}
