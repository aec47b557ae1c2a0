namespace MailProxy.Store.Engine.Maildir;

/// <summary>The file <c>dovecot-uidlist</c> (versions 1 and 3) or <c>courierimapuiddb</c>. Lines that cannot be read are ignored.</summary>
internal sealed class UidList
{
    private readonly Dictionary<string, uint> _uids = new(StringComparer.Ordinal);

    /// <summary>The mailbox's UIDVALIDITY, or 0 if the file has none.</summary>
    public uint UidValidity { get; private set; }

    /// <summary>A UID that is greater than every UID that the mailbox has ever used.</summary>
    public uint UidNext { get; private set; } = 1;

    public static UidList Read(IReadOnlyList<string> lines)
    {
        var list = new UidList();
        (list.UidValidity, list.UidNext) = (lines.Count > 0 ? lines[0].Split(' ') : []) switch
        {
            ["1", var validity, var next, ..] => (Number(validity), Number(next)),
            ["3", .. var fields] => (Field(fields, 'V'), Field(fields, 'N')),
            _ => (0u, 0u),
        };
        list.UidNext = Math.Max(1, list.UidNext);

        // A line reads "UID [fields] :name" in version 3, and "UID name" in version 1. The file's first line names the next UID, but that value may be too low:
        // Dovecot appends lines without updating it.
        foreach (var line in list.UidValidity == 0 ? [] : lines.Skip(1))
        {
            if (line.Split(' ', 2) is [var number, var rest] && Number(number) is > 0 and < int.MaxValue and var uid)
            {
                list._uids[MaildirNames.BaseOf(lines[0][0] == '3' ? rest[(rest.IndexOf(':', StringComparison.Ordinal) + 1)..] : rest)] = uid;
                list.UidNext = Math.Max(list.UidNext, uid + 1);
            }
        }

        return list;
    }

    public uint? UidOf(string baseName) => _uids.TryGetValue(baseName, out var uid) ? uid : null;

    private static uint Field(string[] fields, char letter) => Array.Find(fields, field => field.StartsWith(letter)) is { } found ? Number(found[1..]) : 0;

    private static uint Number(string text) => uint.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : 0;
}
