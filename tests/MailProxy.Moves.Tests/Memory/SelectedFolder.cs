using System.Text.RegularExpressions;
using MailProxy.Moves.ForeignStores;
using MailProxy.Protocols.Imap;

namespace MailProxy.Moves.Tests.Memory;

/// <summary>The IMAP commands for an open folder. Each returns its tagged response.</summary>
internal sealed partial class SelectedFolder(MemoryStore store, string user, string path, bool isReadOnly)
{
    private const string Done = "OK Done.";

    // Dovecot does not call it an error.
    private const string Ignored = "OK Ignored in a read-only folder.";

    private readonly uint _validity = store.Disk[user, path].UidValidity;

    // The session learns of other sessions' changes only at the end of a command.
    private List<uint> _known = [.. store.Disk[user, path].Messages.Keys];

    public bool IsGone => !store.Disk.Has(user, path) || Folder.UidValidity != _validity;

    private StoredFolder Folder
    {
        get => store.Disk[user, path];
        set => store.Disk[user, path] = value;
    }

    public static bool IsUidSet(string uids) => uids.Split(',').All(range => Range().IsMatch(range));

    public string Fetch(string uids, string[] items, Action<string> say)
    {
        var answer = Done;
        foreach (var uid in Among(_known, uids))
        {
            if (!Folder.Messages.TryGetValue(uid, out var message))
            {
                answer = "NO [EXPUNGEISSUED] Some messages are gone.";
                continue;
            }

            if (store.IsDamaged(message) && items.Any(item => item.StartsWith("BODY", StringComparison.Ordinal)))
            {
                return "NO [SERVERBUG] The message cannot be read.";
            }

            var values = items.Prepend("UID").Distinct().Select(item => ValueOf(item, uid, message)).ToList();
            if (values.Contains(null))
            {
                return "BAD Unknown item.";
            }

            say($"* {_known.BinarySearch(uid) + 1} FETCH ({string.Join(' ', values)})");
        }

        _known = [.. Folder.Messages.Keys];
        return answer;
    }

    public string ChangeFlags(string uids, string flags, bool adds)
    {
        if (isReadOnly)
        {
            return Ignored;
        }

        foreach (var uid in Among(_known, uids).Where(Folder.Messages.ContainsKey))
        {
            Folder = adds ? Folder.AddFlags(uid, flags) : Folder.RemoveFlags(uid, flags);
        }

        return Done;
    }

    public string ReplaceFlags(string uids, string flags)
    {
        foreach (var uid in Among(_known, uids).Where(Folder.Messages.ContainsKey))
        {
            ChangeFlags($"{uid}", Folder.Messages[uid].Flags, adds: false);
        }

        return ChangeFlags(uids, flags, adds: true);
    }

    public string Expunge(string uids)
    {
        if (isReadOnly)
        {
            return Ignored;
        }

        var named = Among([.. Folder.Messages.Keys], uids);
        Folder = Folder.Expunge(named.Where(uid => Folder.Messages[uid].Flags.Split(' ').Contains(@"\Deleted")));
        _known = [.. Folder.Messages.Keys];
        return Done;
    }

    // RFC 9051 6.4.9: the ends of a range have no order, so 9:* has the last message even if its UID is lower.
    private static List<uint> Among(List<uint> present, string uids)
    {
        uint Number(string text) => text == "*" ? present.LastOrDefault() : uint.Parse(text, CultureInfo.InvariantCulture);
        var ranges = Array.ConvertAll(uids.Split(','), range => Array.ConvertAll(range.Split(':'), Number));
        return present.FindAll(uid => Array.Exists(ranges, ends => uid >= ends.Min() && uid <= ends.Max()));
    }

    private static string Section(string name, string octets) => $"{name} {{{octets.Length}}}\r\n{octets}";

    [GeneratedRegex(@"^([1-9]\d*|\*)(:([1-9]\d*|\*))?$")]
    private static partial Regex Range();

    private string? ValueOf(string item, uint uid, StoredMessage message) => item switch
    {
        "UID" => $"UID {uid}",
        "FLAGS" => $"FLAGS ({message.Flags})",
        "MODSEQ" when store.HasModSeqs => $"MODSEQ ({message.ModSeq})",
        "X-GUID" when store is MemoryDovecot => $"X-GUID {message.Guid:x32}",
        "RFC822.SIZE" => $"RFC822.SIZE {message.Content.Length}",
        "INTERNALDATE" => $"INTERNALDATE \"{ImapDate.Format(message.Date).Trim('"')}\"",
        "BODY.PEEK[]" => Section("BODY[]", store.Hollow.Contains(message.Body) ? "" : message.Content),
        "BODY.PEEK[HEADER]" => Section("BODY[HEADER]", message.Header),
        "BODY.PEEK[]<0.2048>" => Section("BODY[]<0>", message.Content[..Math.Min(2_048, message.Content.Length)]),
        _ => null,
    };
}
