using System.Collections.Immutable;
using MailProxy.MoveApi;
using MailProxy.Store.Engine;
using MailProxy.Store.Engine.Transfer;

namespace MailProxy.Fuzz.Tests.Store;

/// <summary>
/// Restores a backup into a real store, and makes a backup of the result. An input that begins with "{" is a list of items (<see cref="BackupFiles.Pack"/>).
/// Any other input is a tar file (<see cref="BackupFiles.Seal"/>).
/// </summary>
internal sealed class BackupTarget : FuzzTarget
{
    private const string Alice = "alice@example.org";

    private readonly ScratchStore _store = new();
    private string _prefix = "";

    public override string[] Traced =>
        ["Store.Engine.Transfer", "Store.Engine.Repair", "Store.Engine.Maildir.MaildirNames", "MoveApi", "Store.Engine.Changes.Keywords"];

    public override (long Fixed, long PerOctet) Allowance => (16 << 20, 2_000);

    public override IEnumerable<byte[]> Seeds()
    {
        Reset();
        _store.FillAsync(Alice).GetAwaiter().GetResult();
        var exported = BackupFiles.Unpack(Write(new MailExport(_store.Engine.Parts).Of(Alice))).ToList();
        var inbox = exported.Find(item => item.Contains("\"INBOX\""))!;
        var time = new DateTimeOffset(2026, 2, 3, 4, 5, 6, default);
        var others = BackupFiles.Unpack(Write(
        [
            new SubscriptionsItem(Alice, ["INBOX", "a/b"]),
            new ScriptsItem(Alice, new(ImmutableDictionary<string, string>.Empty.Add("main", "keep;"), "main")),
            new FlagsItem(Alice, 7, [new(1, 3, time, ulong.MaxValue / 4, MessageFlags.Seen, ["a"])]),
            new ArchivedItem("1", time, 3, "", Alice) { Content = new MemoryStream("a\r\n"u8.ToArray()) },
            new DamagedItem(Alice, "INBOX", 1, "a"),
            new SetAsideItem("a", Alice),
            new ProblemItem("a"),
            new ProgressItem(new()),
        ])).SkipLast(1);
        var small = string.Join('\u0001', BackupFiles.Unpack(Write(
        [
            new MailboxItem(Alice, "a/b", SpecialUse.Junk, 7, 3) { Time = time, HighestModSeq = 5, MayGrow = false },
            new MessageItem(1, MessageFlags.Draft, ["b"], time) { Content = new MemoryStream("a\r\n"u8.ToArray()) },
        ])).SkipLast(1));
        string[] lists =
        [
            .. others.Prepend(small).Select(item => $"{small}\u0001{item}\u0001{exported[^1]}"),
            string.Join('\u0001', exported.Where(item => item.Contains("\"item\":\"message\"")).Prepend(inbox).Append(exported[^1])),
        ];
        return [.. lists.Select(Encoding.Latin1.GetBytes), .. lists[..2].Select(list => BackupFiles.Unseal(BackupFiles.Pack(list)))];
    }

    public override IEnumerable<string> Words() => SourceStrings.WordsIn("src/MailProxy.Store/Engine/Transfer/Mail*").Concat(
    [
        "null", ":null,\"x\"", "[null]", "null,", "true", "false", "18446744073709551615", "9999-12-31T23:59:59.9999999Z", "0001-01-01T00:00:00Z", "\\u0000",
        "\\ud800", "\\r\\n", ",\"error\":\"x\"", "7777777777", "16 size=1234567\n", "        ",
    ]);

    public override void Reset() => _prefix = $"{_store.NextUser()}-";

    public override void Run(byte[] input)
    {
        var file = input is [(byte)'{', ..] ? Coverage.Without(() => BackupFiles.Pack(Encoding.Latin1.GetString(input))) : BackupFiles.Seal([.. input]);
        var (desk, counts) = (new MailDesk(_store.Engine, ownsEngine: false), new TransferCounts());
        var items = MailTar.ReadAsync(new MemoryStream(file), null, desk.MaxMessageOctets, default).Select(ForNewUser);
        try
        {
            desk.ImportAsync(items, counts, default).GetAwaiter().GetResult();
        }
        catch (Exception error) when (error is IOException or StoreFaultException { Kind: not StoreFaultKind.Failed })
        {
            // The operator is told what is wrong with the file.
            return;
        }

        if (_store.Engine.Parts.Users.Read(_prefix + Alice, user => !user.Mailboxes.IsEmpty))
        {
            Coverage.Without(() => Write(new MailExport(_store.Engine.Parts).Of(_prefix + Alice)));
        }
    }

    public override void Dispose()
    {
        _store.Dispose();
        base.Dispose();
    }

    private static byte[] Write(IEnumerable<MailItem> items)
    {
        using var file = new MemoryStream();
        MailTar.WriteAsync(items.ToAsyncEnumerable(), file, new(), default).GetAwaiter().GetResult();
        return file.ToArray();
    }

    private MailItem ForNewUser(MailItem item) => item switch
    {
        MailboxItem { User: { } user } own => own with { User = _prefix + user },
        SubscriptionsItem { User: { } user } own => own with { User = _prefix + user },
        ScriptsItem { User: { } user } own => own with { User = _prefix + user },
        FlagsItem { User: { } user } own => own with { User = _prefix + user },
        ArchivedItem { User: { } user } own => own with { User = _prefix + user },
        _ => item,
    };
}
