using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Tooling;

/// <summary>Runs copies of the scripts in tests/. The programs that would change the machine only note their call.</summary>
public sealed class TestScriptTests : IDisposable
{
    private readonly TempDirectory _checkout = new();
    private string _ci = "";

    public TestScriptTests()
    {
        System.IO.Directory.CreateDirectory(_checkout.File("tests", "tools"));
        System.IO.Directory.CreateDirectory(_checkout.File("bin"));
        foreach (var script in new[] { "run", "install", "tools/count", "tools/default-signals" })
        {
            File.Copy(ShippedFile.Path("tests", script), _checkout.File("tests", script));
        }

        File.WriteAllText(_checkout.File("calls"), "");
        WriteProgram("dpkg-query", "exit 1");
        foreach (var program in new[] { "apt-get", "sudo", "micromamba", "dotnet" })
        {
            WriteProgram(program, $"echo {program} >>'{_checkout.File("calls")}'; exit 1");
        }
    }

    private string[] Calls => File.ReadAllLines(_checkout.File("calls"));

    public void Dispose() => _checkout.Dispose();

    [Theory]
    [InlineData("")]
    [InlineData("\n")]
    [InlineData("no\n")]
    public async Task Without_a_yes_the_packages_are_named_and_nothing_is_installed(string answer)
    {
        var result = await RunAsync(answer, "--servers");

        result.Expect(2);
        Assert.Contains("dovecot-imapd", result.Output, StringComparison.Ordinal);
        Assert.Empty(Calls);
    }

    [Fact]
    public async Task The_quick_run_builds_without_installing_and_counts_a_failed_build()
    {
        WriteSdk("10.0.999", build: "exit 1");

        var result = await RunAsync("");

        result.Expect(1);
        Assert.EndsWith("\n0 passed, 1 failed, 0 skipped\n", result.Output, StringComparison.Ordinal);
        Assert.StartsWith("build MailProxy.sln ", Assert.Single(Calls), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("10.0.999", "", "warn", 0)]
    [InlineData("10.0.999", "true", "strict", 1)]
    [InlineData(null, "", "strict", 1)]
    public async Task The_findings_of_an_unchecked_sdk_fail_only_in_ci(string? sdk, string ci, string analysis, int exitCode)
    {
        WriteSdk(sdk ?? "$(sed -n 's/^checked_sdk=//p' tests/run)", build: "exit 0");
        WriteProjects("true");
        WriteProgram("../tests/lint", "echo a new rule; exit 1");
        _ci = ci;

        var result = await RunAsync("");

        result.Expect(exitCode);
        Assert.Contains("a new rule", result.Output, StringComparison.Ordinal);
        Assert.Contains($" -p:Analysis={analysis} ", Assert.Single(Calls), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_tests_run_with_an_sdk_in_the_home_folder_and_with_the_timeout_of_busybox()
    {
        WriteSdk("10.0.999", build: "exit 0");
        WriteProjects("""[ "$DOTNET_ROOT" = '/home/a user/.dotnet' ]""");
        WriteProgram("timeout", """[ "$1" = -s ] && shift 3 && exec "$@" """);

        var result = await RunAsync("", "Store");

        result.Expect(0);
        Assert.EndsWith("\n1 passed, 0 failed, 0 skipped\n", result.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("HUP")]
    [InlineData("INT")]
    [InlineData("TERM")]
    public async Task The_tests_get_a_signal_that_their_caller_ignores(string signal)
    {
        WriteProgram("signalled", $"kill -{signal} $$");

        var result = await ForeignProgram.RunAsync("sh", [
            "-c", $"trap '' {signal}; python3 \"$@\"; kill -l $?", "sh", _checkout.File("tests", "tools", "default-signals"), _checkout.File("bin", "signalled")]);

        Assert.Equal($"{signal}\n", result.Output);
    }

    [Theory]
    [InlineData("--server")]
    [InlineData("NoSuchProject")]
    public async Task A_wrong_argument_is_refused_before_anything_is_done(string argument)
    {
        (await RunAsync("", argument)).Expect(2);

        Assert.Empty(Calls);
    }

    [Fact]
    public async Task Slow_tests_are_named_unless_they_are_walks()
    {
        var result = await CountAsync(
            """
            <test name="Fast" result="Pass" time="0.1"/>
            <test name="Forgotten" result="Pass" time="61"/>
            <test name="Wanted" result="Pass" time="62"><traits><trait name="Tier" value="walk"/></traits></test>
            """,
            "--name-slow");

        result.Expect(0);
        Assert.EndsWith(":\n  61 s: Forgotten\n3 passed, 0 failed, 0 skipped\n", result.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Store", 0)]
    [InlineData("Proxy", 1)]
    public async Task A_project_that_ran_no_test_fails_unless_it_has_none_for_this_run(string mayBeEmpty, int exitCode) =>
        (await CountAsync("", "--may-be-empty", mayBeEmpty)).Expect(exitCode);

    private Task<ProgramResult> RunAsync(string answer, params string[] arguments)
    {
        var environment = new Dictionary<string, string>
        {
            ["PATH"] = $"{_checkout.File("bin")}:{Environment.GetEnvironmentVariable("PATH")}",
            ["TESTS_INSTALL"] = "yes",
            ["CI"] = _ci,
        };
        return ForeignProgram.RunAsync("bash", [_checkout.File("tests", "run"), .. arguments], answer, environment);
    }

    private async Task<ProgramResult> CountAsync(string tests, params string[] options)
    {
        await File.WriteAllTextAsync(_checkout.File("Store.xml"), $"<assemblies>{tests}</assemblies>");
        await File.WriteAllTextAsync(_checkout.File("Store.exit"), "0\n");
        return await ForeignProgram.RunAsync("python3", [_checkout.File("tests", "tools", "count"), .. options, _checkout.Path, "Store"]);
    }

    private void WriteSdk(string version, string build) => WriteProgram("dotnet", $"""
        case $1 in
          --version) echo "{version}" ;;
          --list-runtimes) echo 'Microsoft.NETCore.App 10.0.0 [/home/a user/.dotnet/shared/Microsoft.NETCore.App]' ;;
          *) echo "$@" >>'{_checkout.File("calls")}'; {build} ;;
        esac
        """);

    /// <summary>Writes test projects that report one passed test if the shell's <paramref name="condition"/> holds.</summary>
    private void WriteProjects(string condition)
    {
        foreach (var name in new[] { "EndToEnd", "Store", "Proxy", "Routing" })
        {
            var project = $"MailProxy.{name}.Tests";
            var output = System.IO.Directory.CreateDirectory(_checkout.File("tests", project, "bin/Release/net10.0"));
            File.WriteAllText(_checkout.File("tests", project, $"{project}.csproj"), "");
            WriteProgram(
                Path.Combine(output.FullName, project),
                $"""{condition} && echo '<a><test name="One" result="Pass" time="0"/></a>' >TestResults/{name}.xml""");
        }
    }

    private void WriteProgram(string name, string script)
    {
        File.WriteAllText(_checkout.File("bin", name), $"#!/bin/sh\n{script}\n");
        File.SetUnixFileMode(_checkout.File("bin", name), UnixFileMode.UserRead | UnixFileMode.UserExecute);
    }
}
