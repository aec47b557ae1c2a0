using System.Text;
using System.Text.RegularExpressions;
using CsCheck;
using MailProxy.Store.Engine;
using MailProxy.Store.Engine.Blobs;
using MailProxy.Store.Engine.Database;
using MailProxy.Testing;
using Xunit;
using static MailProxy.Store.Tests.Engine.TestStore;

namespace MailProxy.Store.Tests.Engine;

public sealed partial class SingleInstanceTests
{
    [Theory]
    [InlineData(EngineKind.Heap, SingleInstance.Delivery, 2_050, 2_100)]
    [InlineData(EngineKind.Heap, SingleInstance.Content, 1_370, 1_400)]
    [InlineData(EngineKind.Heap, SingleInstance.Parts, 500, 502)]
    [InlineData(EngineKind.Database, SingleInstance.Parts, 500, 502, Traits = [Tier.Name, Tier.Servers])]
    public async Task Equal_bodies_and_attachments_are_stored_once_until_their_last_message_goes(EngineKind engine, SingleInstance setting, int least, int most)
    {
        await using var store = await OpenAsync(options => (options.Engine, options.SingleInstance) = (engine, setting));
        var attachment = RandomOctets(500_000, 1);
        string[] messages =
            [Mixed("one", Lines(attachment, 76)), "Received: x\r\n" + Mixed("one", Lines(attachment, 76)), Mixed("two", Lines(attachment, 64) + "\r\n\r\n")];
        await Task.WhenAll(messages.Take(2).Select(message => store.DeliverAsync(message, Alice)));
        await store.DeliverAsync(messages[2], Bob);
        Assert.InRange(StoredOctets(store) / 1_000, least, most);

        await using var inbox = await store.MailboxAsync(Alice);
        Assert.Equal(messages[..2].Order(), new[] { await ContentAsync(inbox, 1), await ContentAsync(inbox, 2) }.Order());
        await inbox.ExpungeAsync([1, 2], Stop);
        await store.Engine.DrainGarbageAsync();
        await using var bobs = await store.MailboxAsync(Bob);
        Assert.Equal(messages[2], await ContentAsync(bobs, 1));
        await bobs.ExpungeAsync([1], Stop);
        await store.Engine.DrainGarbageAsync();
        Assert.Equal((0, 0, 0), (store.Rows(StoreTable.Blobs), store.Rows(StoreTable.Instances), store.Rows(StoreTable.Octets)));

        await store.DeliverAsync(messages[0], Bob);
        Assert.Equal(messages[0], await ContentAsync(bobs, 2));
    }

    [Fact]
    public void Engines_with_plain_files_refuse_the_other_settings() => Assert.StartsWith(
        "Store:SingleInstance: the engine hashed",
        Assert.Single(new StoreOptions { Data = "x", Engine = EngineKind.Hashed, SingleInstance = SingleInstance.Parts }.Validate("Store")),
        StringComparison.Ordinal);

    [Theory]
    [InlineData(SingleInstance.Content)]
    [InlineData(SingleInstance.Parts)]
    [Trait(Tier.Name, Tier.Long)]
    public async Task Spoiled_base64_and_mime_come_back_as_they_were(SingleInstance setting)
    {
        int[] widths = [76, 72, 64, 60, 16, 252, 75, 998];
        string[] dirt =
            ["\r\n", "\r\n\r\n", "\n", "\r", " ", "=", "==\r\n", "A", "\0", "é", "\r\n--b\r\n", "\r\n--b--\r\n", "\r\nContent-Type: message/rfc822\r\n\r\n"];
        var lines =
            Gen.Select(Gen.OneOf(Gen.Int[0, 9_000], Gen.Int[196_980, 197_000], Gen.Int[0, 450_000]), Gen.Int[0, 7].Select(index => widths[index]), Gen.Bool)
            .Select((size, width, isPlain) => Lines(isPlain ? new byte[size] : RandomOctets(size, size), width));
        var spoiled = Gen.Select(
            lines, Gen.Select(Gen.OneOf(Gen.Double.Unit, Gen.Const(1.0)), Gen.Int[0, dirt.Length - 1].Select(index => dirt[index]), Gen.Int[0, 2]).Array[0, 2])
            .Select((text, changes) => changes.Aggregate(text, (all, change) =>
                (int)(change.Item1 * all.Length) is var at ? all[..Math.Max(0, at - change.Item3)] + change.Item2 + all[at..] : ""));
        await using var store = await OpenAsync(options => options.SingleInstance = setting);
        var random = PCG.Parse("0000000000M3");
        await AssertComeBackAsync(store, Enumerable.Range(0, 150).Select(_ => Mixed("b", spoiled.Array[1, 3].Generate(random, null, out var size))));
    }

    /// <summary>Tests every mail file under tests/, and every string in the tests' source code that contains a header field.</summary>
    [Fact]
    public async Task Every_message_of_the_tests_comes_back_as_it_was()
    {
        var tests = new DirectoryInfo(AppContext.BaseDirectory);
        while (tests.Name != "tests")
        {
            tests = tests.Parent!;
        }

        var messages = tests.EnumerateFiles("*", SearchOption.AllDirectories)
            .Where(file =>
            file.Extension is ".cs" or ".eml" or ".txt" or ".mbox" or ".dialogue" && !BuildFolderPattern().IsMatch(file.FullName[tests.FullName.Length..]))
            .Select(file => (IsSource: file.Extension == ".cs", Text: File.ReadAllText(file.FullName, Encoding.Latin1)))
            .SelectMany(file => file.IsSource
            ? TextPattern().Matches(file.Text).Select(match => match.Groups["text"].Value.Replace("\\\"", "\"", StringComparison.Ordinal)) : [file.Text])
            .Select(text => LineEndPattern().Replace(text, "\r\n"))
            .Where(text => FieldPattern().IsMatch(text))
            .Distinct()
            .ToList();
        Assert.InRange(messages.Count, 100, int.MaxValue);

        // Most messages are too small to be split into parts, so each is also tested with a larger first body.
        await using var store = await OpenAsync(options => options.SingleInstance = SingleInstance.Parts);
        var filler = $"\r\n\r\n{Lines(RandomOctets(3_000, 2), 76)}\r\n";
        await AssertComeBackAsync(store, messages.Concat(messages.Select(text => text.Replace("\r\n\r\n", filler, StringComparison.Ordinal))));
    }

    private static async Task AssertComeBackAsync(TestStore store, IEnumerable<string> messages)
    {
        await using var inbox = await store.MailboxAsync(Alice);
        foreach (var some in messages.Chunk(20))
        {
            await Task.WhenAll(some.Select(async message => Assert.Equal(message, await ContentAsync(inbox, await store.AppendAsync(inbox, message)))));
        }
    }

    private static long StoredOctets(TestStore store) =>
        store.Engine.Parts.Database.ReadAll(StoreTable.Blobs, [], (_, value) => BlobRow.Read(value).Length).Sum();

    private static byte[] RandomOctets(int count, int seed)
    {
        var octets = new byte[count];
        new Random(seed).NextBytes(octets);
        return octets;
    }

    private static string Lines(byte[] octets, int width) => string.Join("\r\n", Convert.ToBase64String(octets).Chunk(width).Select(line => new string(line)));

    private static string Mixed(string boundary, params string[] parts) => $"Content-Type: multipart/mixed; boundary={boundary}\r\n\r\n"
        + string.Concat(parts.Select(part => $"--{boundary}\r\nContent-Transfer-Encoding: base64\r\n\r\n{part}\r\n")) + $"--{boundary}--\r\n";

    [GeneratedRegex(@"[/\\](bin|obj)[/\\]")]
    private static partial Regex BuildFolderPattern();

    [GeneratedRegex("\"{3}\\r?\\n(?<text>(?s:.*?))\"{3}|\"(?<text>(?:[^\"\\\\\\n]|\\\\.)*)\"")]
    private static partial Regex TextPattern();

    [GeneratedRegex(@"\\r\\n|\r?\n *")]
    private static partial Regex LineEndPattern();

    [GeneratedRegex("^(From|Subject|Content-Type|Message-ID|Received):", RegexOptions.Multiline | RegexOptions.IgnoreCase)]
    private static partial Regex FieldPattern();
}
