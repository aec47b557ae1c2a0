using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using MailProxy.Configuration;
using MailProxy.Directory;
using MailProxy.Directory.Providers.File;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Nodes.Configuration;
using MailProxy.Nodes.Reloading;
using MailProxy.Store.Hosting;
using MailProxy.Testing;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Configuration;

/// <summary>
/// Editors, Windows and template tools save the same text in different forms. Each example file must mean the same in every form. If a form is not supported,
/// the error must name the cause.
/// </summary>
public sealed class SavedFileTests : IDisposable
{
    private static readonly JsonSerializerOptions Indented = new() { WriteIndented = true };
    private static readonly JsonDocumentOptions WithComments = new() { CommentHandling = JsonCommentHandling.Skip };

    // Ways in which people and programs save a text.
    private static readonly Dictionary<string, Func<string, byte[]>> Ways = new()
    {
        ["Windows line ends"] = text => Utf8(text.ReplaceLineEndings("\r\n")),
        ["old Mac line ends"] = text => Utf8(text.ReplaceLineEndings("\r")),
        ["two kinds of line end"] = text => Utf8(text[..(text.Length / 2)].ReplaceLineEndings("\r\n") + text[(text.Length / 2)..]),
        ["no last line end"] = text => Utf8(text.TrimEnd()),
        ["blank lines at the end"] = text => Utf8(text + "\n \n\t\n"),
        ["a byte order mark"] = text => [0xEF, 0xBB, 0xBF, .. Utf8(text)],
        ["without comments"] = text => Utf8(Node(text).ToJsonString(Indented)),
        ["in one line"] = text => Utf8(Node(text).ToJsonString()),
        ["keys in another order"] = text => Utf8(Turned(Node(text))!.ToJsonString()),
        ["escaped letters"] = text => Utf8(
            Node(text).ToJsonString().Replace("Node", "\\u004eode", StringComparison.Ordinal).Replace("domains", "\\u0064omains", StringComparison.Ordinal)),
    };

    // A configuration in UTF-16 is read. A users file in UTF-16 is refused with an error that names the encoding.
    private static readonly Dictionary<string, Func<string, byte[]>> WideWays = new()
    {
        ["UTF-16"] = text => [0xFF, 0xFE, .. Encoding.Unicode.GetBytes(text)],
        ["UTF-16, big endian"] = text => [0xFE, 0xFF, .. Encoding.BigEndianUnicode.GetBytes(text)],
    };

    // For configurations only: values with a different JSON type, as template tools write them.
    private static readonly Dictionary<string, Func<string, byte[]>> TemplateWays = new()
    {
        ["numbers as texts"] = text => Utf8(
            Each(Node(text), value => value.GetValueKind() == JsonValueKind.Number ? JsonValue.Create(value.ToJsonString()) : value)!.ToJsonString()),
        ["whole numbers with a fraction"] = text => Utf8(
            Each(Node(text), value => value.GetValueKind() == JsonValueKind.Number ? JsonNode.Parse(value.ToJsonString() + ".0")! : value)!.ToJsonString()),
        ["true and false as texts"] = text => Utf8(
            Each(Node(text),
                value => value.GetValueKind() is JsonValueKind.True or JsonValueKind.False ? JsonValue.Create(value.ToJsonString()) : value)!.ToJsonString()),
        ["blanks around values"] = text => Utf8(
            Each(Node(text),
                value => value.GetValueKind() == JsonValueKind.String ? JsonValue.Create($" {value.GetValue<string>()}\n") : value)!.ToJsonString()),
        ["null in every list"] = text => Utf8(WithNulls(Node(text))!.ToJsonString()),
    };

    private readonly TempDirectory _folder = new();

    public SavedFileTests() => ExampleFiles.Make(_folder);

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("proxy.json")]
    [InlineData("proxy-dovecot.json")]
    [InlineData("proxy-single.json")]
    [InlineData("store.json")]
    public void A_configuration_means_the_same(string example)
    {
        var text = File.ReadAllText(Path.Combine(ExampleFiles.Source, example));
        var original = Load(example, Utf8(text));
        Assert.All(Ways.Concat(WideWays).Concat(TemplateWays), way =>
        {
            var config = Load(example, way.Value(text));
            Assert.Empty(SettingChanges.Between(original, config));
            Assert.Empty(config.Warnings);
        });
    }

    [Fact]
    public async Task A_users_file_means_the_same()
    {
        var text = await File.ReadAllTextAsync(Path.Combine(ExampleFiles.Source, "users.example.json"), TestContext.Current.CancellationToken);
        var original = await AskAsync(Utf8(text));
        Assert.Contains("alias of 2 user(s)", original, StringComparison.Ordinal);
        foreach (var (name, way) in Ways)
        {
            Assert.Equal((name, original), (name, await AskAsync(way(text))));
        }

        foreach (var (name, way) in WideWays)
        {
            Assert.Contains("saved as UTF-16; save it as UTF-8", (name, await AskAsync(way(text))).ToString(), StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("", "this file is empty")]
    [InlineData(" \r\n\t", "this file is empty")]
    [InlineData("```json\n{}\n```\n", "code fence")]
    [InlineData("<!DOCTYPE html><html>", "web page")]
    [InlineData("Node:\n  Name: a\n", "YAML")]
    [InlineData("{\n  \u201CNode\u201D: {}\n}", "line 2, column 3: a typographic quotation mark")]
    [InlineData("{ 'Node': {} }", "line 1, column 3: an apostrophe")]
    [InlineData("{ \"Node\": {{ node }} }", "a template's placeholder that was not replaced")]
    [InlineData("{ \"Http\": { \"Tls\": True } }", "true, false and null in small letters")]
    [InlineData("{\n<<<<<<< HEAD\n}", "line 2, column 1: the mark of a merge conflict")]
    [InlineData("{\n# text\n}", "a comment begins with //")]
    [InlineData("{\u00A0\"Node\": {} }", "an invisible character")]
    [InlineData("[]", "it must begin with {")]
    [InlineData("{ \"domains\": [], \"users\": [] }", "this is a users' file")]
    [InlineData("{ \"Limits\": { \"Idle\": \"1h\" },\n \"limits\": { \"idle\": \"2h\" } }", "limits: is set twice, in lines 1 and 2; keep one.")]
    public void Other_file_formats_are_recognised(string text, string cause) =>
        Assert.Contains(cause, Assert.Throws<InvalidConfigurationException>(() => Load("proxy.json", Utf8(text))).Message, StringComparison.Ordinal);

    [Fact]
    public void A_folder_is_not_a_configuration()
    {
        var folder = _folder.File("authority");
        Assert.Contains(
            "this is a folder; name the file in it", Assert.Throws<InvalidConfigurationException>(() => ConfigurationLoader.IsOfStore(folder)).Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public void Latin_1_is_refused_in_a_value_but_not_in_a_comment()
    {
        var text = File.ReadAllText(Path.Combine(ExampleFiles.Source, "proxy.json"));
        var config = Load("proxy.json", Encoding.Latin1.GetBytes("// M\u00FCnchen\n" + text));
        Assert.Empty(config.Warnings);

        var octets = Encoding.Latin1.GetBytes("{\n\"Node\": {\"Name\": \"M\u00FCnchen\"}}");
        var refusal = Assert.Throws<InvalidConfigurationException>(() => Load("proxy.json", octets));
        Assert.Equal("line 2 has a value that is not UTF-8; save the file as UTF-8.", Assert.Single(refusal.Errors));
    }

    private INodeConfig Load(string name, byte[] octets)
    {
        File.WriteAllBytes(_folder.File(name), octets);
        return name == "store.json"
            ? ConfigurationLoader.Load<StoreConfig>(_folder.File(name), []) : ConfigurationLoader.Load<ProxyConfig>(_folder.File(name), []);
    }

    private async Task<string> AskAsync(byte[] octets)
    {
        await File.WriteAllBytesAsync(_folder.File("users.json"), octets);
        await using var directory =
            new FileUserDirectory(new FileDirectoryOptions { Path = _folder.File("users.json") }, NullLogger<FileUserDirectory>.Instance, TimeProvider.System);
        await directory.StartAsync(CancellationToken.None);
        var team = await directory.LookUpAsync("team@example.org", CancellationToken.None);
        return $"{directory.Unreadiness} {team.Detail} {string.Join(", ", team.Users.Select(user => $"{user.Name} at {user.Home}"))}";
    }

    private static byte[] Utf8(string text) => Encoding.UTF8.GetBytes(text);

    private static JsonNode Node(string text) => JsonNode.Parse(text, documentOptions: WithComments)!;

    private static JsonNode? Turned(JsonNode? node) => node switch
    {
        JsonObject group => new JsonObject(group.Reverse().Select(member => KeyValuePair.Create(member.Key, Turned(member.Value)))),
        JsonArray list => new JsonArray([.. list.Select(Turned)]),
        _ => node?.DeepClone(),
    };

    private static JsonNode? Each(JsonNode? node, Func<JsonValue, JsonNode> change) => node switch
    {
        JsonObject group =>
            new JsonObject(group.Select(member => KeyValuePair.Create(member.Key, member.Key == "$schema" ? null : Each(member.Value, change)))),
        JsonArray list => new JsonArray([.. list.Select(element => Each(element, change))]),
        JsonValue value => change(value).DeepClone(),
        _ => null,
    };

    private static JsonNode? WithNulls(JsonNode? node) => node switch
    {
        JsonObject group => new JsonObject(group.Select(member => KeyValuePair.Create(member.Key, WithNulls(member.Value)))),
        JsonArray list => new JsonArray([null, .. list.SelectMany(element => new[] { WithNulls(element), null })]),
        _ => node?.DeepClone(),
    };
}
