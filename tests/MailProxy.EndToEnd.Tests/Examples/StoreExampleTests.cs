using System.Text;
using System.Text.Json;
using MailProxy.Dev.Agent;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.MoveApi;
using MailProxy.Nodes.Commands;
using MailProxy.Store.Engine;
using MailProxy.Store.Engine.Transfer;
using MailProxy.Store.Mime;
using MailProxy.Testing;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Examples;

/// <summary>What the program's <c>store</c> commands print with <c>--json</c>, for a stopped store with one user.</summary>
public sealed class StoreExampleTests : IDisposable
{
    private const string Folder = "store";
    private const string Findings = "findings";
    private const string Alice = "alice@example.org";
    private const string Message = "Subject: example\r\n\r\ntext\r\n";

    private readonly TempDirectory _folder = new();

    public static TheoryData<string> Commands => [.. Arguments.Keys];

    /// <summary>The arguments of each command. "./" stands for the test's folder.</summary>
    internal static Dictionary<string, string[]> Arguments { get; } = new()
    {
        ["adopt"] = [],
        ["archive"] = [Alice],
        ["backup"] = ["./new.tar"],
        ["convert"] = ["maildir"],
        ["import"] = ["bob@example.org", "./Maildir"],
        ["promote"] = ["--accept-loss", "--set", "Pair:Role=first"],
        ["repair"] = [],
        ["restore"] = ["./bob.tar"],
        ["verify"] = [],
    };

    public void Dispose() => _folder.Dispose();

    [Theory]
    [MemberData(nameof(Commands))]
    public async Task A_command_prints_its_example(string name)
    {
        await using var consul = await EmbeddedConsulAgent.StartAsync(
            new() { Port = 0 }, NullLogger.Instance, TimeProvider.System, CancellationToken.None);
        await ConfigureAsync(consul.Address);
        await WriteMailAsync();
        string[] words = ["store", name, .. Arguments[name], "--json"];
        var withPaths = words.Select(word => word.Replace("./", _folder.Path + "/", StringComparison.Ordinal));

        await using var command = MailProxyProcess.Start([.. withPaths, "--config", _folder.File("store.json")]);

        Assert.True(await command.ExitAsync() == 0, command.Output);
        var example = new Example(Folder, name);
        example.Add($"mailproxy {string.Join(' ', words)}", command.StandardOutput);
        await example.VerifyAsync();
    }

    // A sound store leaves the lists of findings empty.
    [Fact]
    public async Task Findings_are_printed_as_in_their_example()
    {
        var example = new Example(Folder, Findings);
        foreach (var sample in Sample.Both)
        {
            example.Begin(sample);
            example.Add("each store command but archive", CommandOutput.Json(sample.Of<TransferCounts>()));
        }

        await example.VerifyAsync();
    }

    [Fact]
    public void Each_example_has_a_command() => Example.AssertNoOthers(Folder, [.. Arguments.Keys, Findings]);

    private static MemoryStream Content() => new(Encoding.ASCII.GetBytes(Message));

    private static IAsyncEnumerable<MailItem> InboxOf(string user)
    {
        MailItem[] items =
        [
            new MailboxItem(user, "INBOX", default, UidValidity: 1, UidNext: 2),
            new MessageItem(Uid: 1, default, [], Sample.Time) { Content = Content() },
        ];
        return items.ToAsyncEnumerable();
    }

    private Task ConfigureAsync(string consul) => File.WriteAllTextAsync(_folder.File("store.json"), JsonSerializer.Serialize(new
    {
        Node = new { Name = "store-1", HostName = "localhost", Address = "127.0.0.1" },
        Store = new { Data = "data", Archive = new { Target = "store" } },
        Listeners = new[] { new { Protocol = "lmtp", Address = "127.0.0.1", Port = 0, Tls = "none" } },
        Access = new { AllowClearText = true },
        Consul = new { Address = consul },
    }));

    private async Task WriteMailAsync()
    {
        System.IO.Directory.CreateDirectory(_folder.File("Maildir", "cur"));
        await File.WriteAllTextAsync(_folder.File("Maildir", "cur", "1.host:2,S"), Message);

        await using var backup = File.Create(_folder.File("bob.tar"));
        await MailTar.WriteAsync(InboxOf("bob@example.org"), backup, new(), CancellationToken.None);

        var engine = await StoreEngine.OpenAsync(
            new StoreOptions { Data = _folder.File("data") }, new MimeKitMessageAnalyzer(), NullLogger.Instance,
            TimeProvider.System, CancellationToken.None);
        await using var desk = new MailDesk(engine, ownsEngine: true);
        var archived = new ArchivedItem("", Sample.Time, Message.Length, "", Alice) { Content = Content() };
        await desk.ImportAsync(InboxOf(Alice).Prepend(archived), new(), CancellationToken.None);
    }
}
