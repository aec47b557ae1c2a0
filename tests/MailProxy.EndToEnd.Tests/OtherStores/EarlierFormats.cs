using System.Formats.Tar;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;

namespace MailProxy.EndToEnd.Tests.OtherStores;

/// <summary>
/// Writes the earlier release's formats by hand, and with no code of the product, so that they stay as they were.
/// Never adapt them to a later version.
/// </summary>
internal sealed class EarlierFormats(MixedCluster stores) : IEarlierRelease
{
    private const string Written = "2026-01-01T12:00:00+00:00";

    private int _moves;

    /// <summary>Writes a file with one message that its user has deleted, into a machine's or a reference store's folder.</summary>
    public static async Task WriteFileAsync(string folder, string user, string store, string id)
    {
        System.IO.Directory.CreateDirectory(folder);
        var name = $"{user}_{store}_20260101-120000-0a1b2c.tar";
        var path = Path.Combine(folder, name);
        var content = Encoding.ASCII.GetBytes($"Message-ID: <{id}@example.net>\r\n\r\n{id}\r\n");
        await File.WriteAllTextAsync(Path.ChangeExtension(path, ".json"), $$"""
            {"user":"{{user}}","store":"{{store}}","time":"{{Written}}","ends":"2026-01-31T12:00:00+00:00","name":"{{name}}",
            "machine":"{{Environment.MachineName}}","path":"{{path}}","messages":1,"octets":{{content.Length}},"scripts":0}
            """);
        await using var tar = new TarWriter(File.Create(path));
        await tar.WriteEntryAsync(EntryOf($"{user}/INBOX/mailbox", $$"""
            {"item":"mailbox","user":"{{user}}","name":"INBOX","specialUse":"None","uidValidity":1767268800,"uidNext":2}
            """));
        await tar.WriteEntryAsync(EntryOf($"{user}/INBOX/1.eml", $$"""
            {"item":"message","uid":1,"flags":"None","keywords":[],"internalDate":"{{Written}}","hasCrlf":true,"sha256":"{{HexOf(content)}}"}
            """, content));
        await tar.WriteEntryAsync(EntryOf("end", $$$"""{"item":"end","counts":{"mailboxes":1,"messages":1,"octets":{{{content.Length}}}}}"""));
    }

    public async Task MoveAsync(string user, string from, string to)
    {
        await MirrorAsync(user, from, to);
        var inbox = (await AskAsync(from, "mailbox", "status", "-u", user, "uidvalidity uidnext", "INBOX"))[0]!;
        var messages = await AskAsync(from, "fetch", "-u", user, "guid size.virtual", "mailbox", "INBOX");
        var keys = messages.Select(one => HexOf(Encoding.Latin1.GetBytes($"\0{one!["guid"]} {one["size.virtual"]}"))[16..32]);
        string[] mark =
        [
            "Subject: This mailbox is an old copy",
            "",
            "The user lives at another store. A move to this store replaces the mail below these UIDs:",
            $"{inbox["uidvalidity"]} {inbox["uidnext"]} INBOX",
            $"move={NewId()}",
            "listed",
            .. keys.Select(key => $"={key}"),
            "",
        ];
        await stores.DoveadmAsync(from, "mailbox", "create", "-u", user, "MailProxy-old-copy");
        string[] save = ["-c", stores.Dovecots[from].Options.File, "save", "-u", user, "-m", "MailProxy-old-copy"];
        (await ForeignProgram.RunAsync("doveadm", save, string.Join("\r\n", mark))).Expect(0);
        await stores.PinAsync(user, to);
    }

    public async Task BeginMoveAsync(string user, string from, string to)
    {
        var (id, consul) = (NewId(), stores.Cluster.Consul);
        var move = JsonNode.Parse($$"""
            {"user":"{{user}}","from":"{{from}}","to":"{{to}}","step":"copying","started":"{{Written}}","operator":"root@admin",
            "undo":false,"epoch":1,"pinned":true,"planned":false,"purge":false}
            """)!;
        var state = "active";
        if (stores.Dovecots.ContainsKey(from))
        {
            move["fromKind"] = "dovecot";
        }

        // A reference store's staged copy cannot be written from outside, so only a Dovecot gets the first pass.
        if (stores.Dovecots.ContainsKey(to))
        {
            await MirrorAsync(user, from, to);
            await consul.WriteAsync($"moves/{id}/last-pass", "two copies");
            (move["toKind"], move["step"], state) = ("dovecot", "confirming", "held");
        }

        await consul.WriteAsync($"moves/{id}", move.ToJsonString());
        await consul.WriteAsync($"users/{user}", $$"""{"store":"{{from}}","state":"{{state}}","moving":"{{to}}","move":"{{id}}"}""");
    }

    public async Task SetAsideAsync(string user, string from, string to, string id)
    {
        await stores.PinAsync(user, to);
        await WriteFileAsync(stores.Cluster.File("set-aside"), user, from, id);
    }

    private static string HexOf(byte[] content) => Convert.ToHexStringLower(SHA256.HashData(content));

    private static PaxTarEntry EntryOf(string name, string json, byte[]? content = null) =>
        new(TarEntryType.RegularFile, name, [KeyValuePair.Create("comment", json)])
        {
            UserName = HexOf(Encoding.UTF8.GetBytes(json))[..16],
            DataStream = content is null ? null : new MemoryStream(content),
        };

    private string NewId() => $"{Environment.TickCount64:x}{++_moves:x2}";

    private async Task<JsonArray> AskAsync(string store, params string[] arguments) =>
        JsonNode.Parse(await stores.DoveadmAsync(store, ["-f", "json", .. arguments]))!.AsArray();

    // Without env -i, the second doveadm would inherit the first one's settings.
    private Task<string> MirrorAsync(string user, string from, string to) => stores.DoveadmAsync(
        from, "backup", "-u", user,
        Programs.Find("env")!, "-i", Programs.Find("doveadm")!, "-c", stores.Dovecots[to].Options.File, "dsync-server", "-u", user);
}
