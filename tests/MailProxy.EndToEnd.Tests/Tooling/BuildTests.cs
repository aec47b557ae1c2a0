using System.IO.Compression;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.EndToEnd.Tests.Shipped;
using MailProxy.Testing;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Tooling;

/// <summary>Builds a program of one file with the repository's build settings, and without a network.</summary>
[Trait(Tier.Name, Tier.Slow)]
public sealed class BuildTests : IDisposable
{
    private readonly TempDirectory _checkout = new();

    public BuildTests()
    {
        System.IO.Directory.CreateDirectory(_checkout.File("tests", "tools"));
        System.IO.Directory.CreateDirectory(_checkout.File("Small"));
        System.IO.Directory.CreateDirectory(_checkout.File("feed"));
        string[] files = ["Directory.Build.props", "Directory.Build.targets", "tests/tools/advisories", "tests/tools/advisories.targets"];
        foreach (var file in files)
        {
            File.Copy(ShippedFile.Path(file), _checkout.File(file));
        }

        using (var package = ZipFile.Open(_checkout.File("feed", "leaky.1.0.0.nupkg"), ZipArchiveMode.Create))
        using (var description = new StreamWriter(package.CreateEntry("leaky.nuspec").Open()))
        {
            description.Write("<package><metadata><id>leaky</id><version>1.0.0</version></metadata></package>");
        }

        WriteSources(auditSource: "");
        File.WriteAllText(_checkout.File("Small.slnx"), """<Solution><Project Path="Small/Small.csproj" /></Solution>""");
        File.WriteAllText(_checkout.File("Small", "Small.csproj"), $"""
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup><OutputType>Exe</OutputType></PropertyGroup>
              <ItemGroup><PackageReference Include="leaky" Version="1.0.0" /></ItemGroup>
              <Import Project="{ShippedFile.Path("src", "MailProxy", "FirstBuild.targets")}" />
            </Project>
            """);
    }

    public void Dispose() => _checkout.Dispose();

    [Fact]
    public async Task A_finding_stops_only_the_strict_build_and_no_earlier_build_hides_it()
    {
        // CA1825: an empty array is allocated.
        await File.WriteAllTextAsync(_checkout.File("Small", "Program.cs"), "Console.Write(new int[0].Length);");

        var first = await RunAsync("dotnet", "run", "--project", "Small");
        first.Expect(0);
        Assert.Equal("0", first.Output);
        Assert.Contains("compiling MailProxy", first.Errors, StringComparison.Ordinal);

        var lenient = await RunAsync("dotnet", "build", "Small", "--no-restore", "-p:Analysis=warn");
        lenient.Expect(0);
        Assert.Contains("warning CA1825", lenient.Output, StringComparison.Ordinal);

        var strict = await RunAsync("dotnet", "build", "Small", "--no-restore", "-p:Analysis=strict");
        strict.Expect(1);
        Assert.Contains("error CA1825", strict.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_advisory_fails_only_the_nightly_check_and_so_does_a_feed_without_advisories()
    {
        var unknown = await CheckAdvisoriesAsync();
        unknown.Expect(1);
        Assert.Contains("Only 0 of 1 projects were audited", unknown.Output, StringComparison.Ordinal);

        var affected = "[1.0.0]";
        await using var feed = await StartAuditSourceAsync(() => affected);
        var restore = await RunAsync("dotnet", "restore", "Small.slnx", "--force", "-p:Analysis=strict");
        restore.Expect(0);
        Assert.Contains("warning NU1903", restore.Output, StringComparison.Ordinal);

        var found = await CheckAdvisoriesAsync();
        found.Expect(1);
        Assert.Contains("error NU1903", found.Output, StringComparison.Ordinal);

        affected = "[0.9.0]";
        (await CheckAdvisoriesAsync()).Expect(0);
    }

    private async Task<WebApplication> StartAuditSourceAsync(Func<string> affected)
    {
        var builder = WebApplication.CreateSlimBuilder(["--urls", "http://127.0.0.1:0"]);
        builder.Logging.ClearProviders();
        var feed = builder.Build();
        feed.Run(context => context.Response.WriteAsync(context.Request.Path.Value switch
        {
            "/index.json" => $$"""{"version":"3.0.0","resources":[{"@id":"{{feed.Urls.Single()}}/pages","@type":"VulnerabilityInfo/6.7.0"}]}""",
            "/pages" => $$"""[{"@name":"base","@id":"{{feed.Urls.Single()}}/page","@updated":"2026-01-01T00:00:00Z"}]""",
            _ => $$"""{"leaky":[{"url":"https://advisories.example/1","severity":2,"versions":"{{affected()}}"}]}""",
        }));
        await feed.StartAsync();
        WriteSources($"""<add key="audit" value="{feed.Urls.Single()}/index.json" allowInsecureConnections="true" />""");
        return feed;
    }

    private void WriteSources(string auditSource) => File.WriteAllText(_checkout.File("nuget.config"), $"""
        <configuration>
          <packageSources><clear /><add key="own" value="feed" /></packageSources>
          <auditSources><clear />{auditSource}</auditSources>
        </configuration>
        """);

    private Task<ProgramResult> CheckAdvisoriesAsync() => RunAsync("tests/tools/advisories", "Small.slnx");

    private Task<ProgramResult> RunAsync(params string[] command)
    {
        var environment = new Dictionary<string, string>
        {
            ["NUGET_PACKAGES"] = _checkout.File("packages"),
            ["NUGET_HTTP_CACHE_PATH"] = _checkout.File("cache"),
            ["DOTNET_CLI_UI_LANGUAGE"] = "en",
            ["DOTNET_NOLOGO"] = "1",
            ["MSBUILDDISABLENODEREUSE"] = "1",
            ["UseSharedCompilation"] = "false",
        };
        return ForeignProgram.RunAsync("sh", ["-c", "cd \"$0\" && exec \"$@\"", _checkout.Path, .. command], environment: environment);
    }
}
