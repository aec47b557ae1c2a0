using System.Text.Json.Nodes;
using Xunit;

namespace MailProxy.Architecture.Tests;

/// <summary>References between projects (docs/develop/architecture.md).</summary>
public sealed class ReferenceTests
{
    private static readonly Dictionary<string, string[]> AllowedReferences = new()
    {
        ["MailProxy.Protocols"] = [],
        ["MailProxy.Transport"] = [],
        ["MailProxy.Runtime"] = [],
        ["MailProxy.MoveApi"] = ["MailProxy.Runtime", "MailProxy.Routing", "MailProxy.Protocols"],
        ["MailProxy.Logging"] = ["MailProxy.Runtime"],
        ["MailProxy.Directory"] = ["MailProxy.Runtime"],
        ["MailProxy.Routing"] = ["MailProxy.Runtime"],

        // To move a user to another store, this project looks up the user (Directory), changes the route (Routing), and logs in (Proxy).
        ["MailProxy.Moves"] = ["MailProxy.Directory", "MailProxy.Routing", "MailProxy.MoveApi", "MailProxy.Transport", "MailProxy.Proxy"],
        ["MailProxy.Dev"] = ["MailProxy.Runtime", "MailProxy.Routing"],
        ["MailProxy.Certificates"] = ["MailProxy.Runtime", "MailProxy.Http"],
        ["MailProxy.Proxy"] = ["MailProxy.Runtime", "MailProxy.Protocols", "MailProxy.Transport", "MailProxy.Directory", "MailProxy.Routing"],
        ["MailProxy.Http"] = ["MailProxy.Runtime", "MailProxy.Protocols", "MailProxy.Transport", "MailProxy.Directory", "MailProxy.Routing"],
        ["MailProxy.Operations"] = ["MailProxy.Runtime", "MailProxy.Http", "MailProxy.Certificates", "MailProxy.Nodes", "MailProxy.Moves", "MailProxy.Proxy"],
        ["MailProxy.WebConsole"] = ["MailProxy.Http", "MailProxy.Operations"],
        ["MailProxy.Store"] = ["MailProxy.Runtime", "MailProxy.MoveApi", "MailProxy.Protocols", "MailProxy.Transport"],
        ["MailProxy.Nodes"] = ["MailProxy.Runtime", "MailProxy.Logging", "MailProxy.Transport", "MailProxy.Directory", "MailProxy.Routing"],
        ["MailProxy.Store.Hosting"] = ["MailProxy.Store", "MailProxy.Nodes", "MailProxy.Http"],
        ["MailProxy"] =
        [
            "MailProxy.Protocols", "MailProxy.Transport", "MailProxy.Directory", "MailProxy.Routing", "MailProxy.Proxy", "MailProxy.Http",
            "MailProxy.WebConsole", "MailProxy.Store.Hosting", "MailProxy.Moves", "MailProxy.Operations", "MailProxy.Dev", "MailProxy.Runtime",
            "MailProxy.Logging", "MailProxy.Certificates", "MailProxy.Nodes",
        ],
    };

    // These projects have no NuGet lock file. The reason is in their project files.
    private static readonly string[] WithoutLockFile = ["MailProxy.WebConsole"];

    // A new package needs a paragraph in docs/develop/decisions.md.
    private static readonly Dictionary<string, string[]> AllowedPackages = new()
    {
        ["MailProxy.Transport"] = ["BouncyCastle.Cryptography"],
        ["MailProxy.Directory"] =
            ["System.DirectoryServices.Protocols", "Npgsql", "Microsoft.Data.Sqlite", "BitFaster.Caching", "libsodium",
                "StackExchange.Redis", "MySqlConnector", "Microsoft.IdentityModel.JsonWebTokens", "CsvHelper"],
        ["MailProxy.Logging"] = ["Serilog.AspNetCore"],
        ["MailProxy.Http"] = ["Yarp.ReverseProxy"],
        ["MailProxy.WebConsole"] = ["MudBlazor"],
        ["MailProxy.Certificates"] = ["BouncyCastle.Cryptography"],
        ["MailProxy.Store"] = ["AWSSDK.S3", "RocksDB", "Npgsql", "K4os.Compression.LZ4", "MimeKit", "Microsoft.IdentityModel.JsonWebTokens"],
        ["MailProxy.Nodes"] = ["System.CommandLine", "Microsoft.Extensions.Hosting.Systemd"],
        ["MailProxy"] = ["Microsoft.IdentityModel.JsonWebTokens", "OpenTelemetry.Exporter.OpenTelemetryProtocol",
            "Microsoft.AspNetCore.OpenApi", "Spectre.Console"],
    };

    [Fact]
    public void The_allowed_references_list_every_project_of_src() =>
        Assert.Equal(AllowedReferences.Keys.Order(StringComparer.Ordinal), Repository.Projects("src").Select(project => project.Name));

    [Fact]
    public void Projects_only_refer_to_allowed_projects()
    {
        var wrong =
            from project in Repository.Projects("src")
            from reference in project.References
            where !AllowedReferences.GetValueOrDefault(project.Name, []).Contains(reference)
            select $"{project.Name} -> {reference}";

        Offences.None(wrong);
    }

    [Fact]
    public void The_proxys_wing_needs_no_project_outside_itself()
    {
        var wing = WingOf("proxy");

        Assert.Empty(wing.Intersect([.. WingOf("mover"), .. WingOf("store")]));
        Offences.None(
            from project in Repository.Projects("src").Concat(Repository.Projects("tests"))
            where wing.Contains(project.Name)
            from reference in project.References.Except(wing)
            select $"{project.Name} -> {reference}");
    }

    [Theory]
    [InlineData("mover")]
    [InlineData("store")]
    public void The_libraries_of_another_wing_need_only_their_own_and_the_proxys(string name)
    {
        string[] allowed = [.. WingOf(name), .. WingOf("proxy")];

        Offences.None(
            from project in Repository.Projects("src")
            where WingOf(name).Contains(project.Name)
            from reference in project.References.Except(allowed)
            select $"{project.Name} -> {reference}");
    }

    [Fact]
    public void Only_the_program_and_what_operators_use_stand_above_the_wings() => Assert.Equal(
        ["MailProxy", "MailProxy.Operations", "MailProxy.WebConsole"],
        Repository.Projects("src").Select(project => project.Name).Except([.. WingOf("proxy"), .. WingOf("mover"), .. WingOf("store")]));

    [Fact]
    public void Projects_only_use_allowed_packages()
    {
        var wrong =
            from project in Repository.Projects("src")
            from package in project.Packages
            where !AllowedPackages.GetValueOrDefault(project.Name, []).Contains(package)
            select $"{project.Name} uses {package}";

        Offences.None(wrong);
    }

    [Fact]
    public void Proxy_Http_and_Store_do_not_use_consul()
    {
        var wrong = Repository.Sources("src")
            .Where(file => file.RelativePath.StartsWith("src/MailProxy.Proxy/", StringComparison.Ordinal)
                || file.RelativePath.StartsWith("src/MailProxy.Http/", StringComparison.Ordinal)
                || file.RelativePath.StartsWith("src/MailProxy.Store/", StringComparison.Ordinal))
            .Where(file => file.Text.Contains("MailProxy.Routing.Consul", StringComparison.Ordinal))
            .Select(file => file.RelativePath);

        Offences.None(wrong);
    }

    [Fact]
    public void Only_one_folder_uses_redis() =>
        Offences.None(Repository.Sources("src")
            .Where(file => !file.RelativePath.StartsWith("src/MailProxy.Directory/Redis/", StringComparison.Ordinal))
            .Where(file => file.Text.Contains("StackExchange.Redis", StringComparison.Ordinal))
            .Select(file => file.RelativePath));

    [Theory]
    [InlineData("new Socket(")]
    [InlineData("NetworkStream")]
    [InlineData("TcpClient")]
    [InlineData("TcpListener")]
    [InlineData("Dns.")]
    [InlineData("Microsoft.Extensions.")]
    [InlineData("Microsoft.AspNetCore.")]
    [InlineData("TimeProvider")]
    [InlineData("DateTime.UtcNow")]
    [InlineData("DateTimeOffset.UtcNow")]
    [InlineData("Stopwatch")]
    public void The_grammar_uses_no_sockets_clock_or_logging(string word) =>
        Offences.None(
            Repository.Sources("src/MailProxy.Protocols").Where(file => file.Text.Contains(word, StringComparison.Ordinal)).Select(file => file.RelativePath));

    [Fact]
    public void Every_project_is_in_the_solution_and_has_a_lock_file()
    {
        var solution = File.ReadAllText(Path.Combine(Repository.Root, "MailProxy.sln")).Replace('\\', '/');
        ProjectFile[] projects = [.. Repository.Projects("src"), .. Repository.Projects("tests"), .. Repository.Projects("bench")];

        Assert.NotEmpty(projects);
        Offences.None(
            projects.Where(project => !solution.Contains($"\"{Repository.Relative(project.File)}\"", StringComparison.Ordinal))
                .Select(project => project.Name));
        Offences.None(
            projects.Where(project => !WithoutLockFile.Contains(project.Name))
                .Where(project => !File.Exists(Path.Combine(Path.GetDirectoryName(project.File)!, "packages.lock.json"))).Select(project => project.Name));
    }

    [Fact]
    public void Every_package_has_a_central_version_and_a_decision()
    {
        var central = File.ReadAllText(Path.Combine(Repository.Root, "Directory.Packages.props"));
        string[] used =
            [.. Repository.Projects("src").Concat(Repository.Projects("tests")).Concat(Repository.Projects("bench")).SelectMany(project => project.Packages)
                .Distinct()];
        var decisions = File.ReadAllText(Path.Combine(Repository.Root, "docs/develop/decisions.md"));

        Offences.None(used.Where(package => !central.Contains($"Include=\"{package}\"", StringComparison.Ordinal)));
        Offences.None(used.Where(package => !decisions.Contains(package, StringComparison.Ordinal)));
    }

    private static string[] WingOf(string name)
    {
        var filter = JsonNode.Parse(File.ReadAllText(Path.Combine(Repository.Root, "src", $"{name}.slnf")))!;
        return [.. filter["solution"]!["projects"]!.AsArray().Select(project => Path.GetFileNameWithoutExtension((string)project!))];
    }
}
