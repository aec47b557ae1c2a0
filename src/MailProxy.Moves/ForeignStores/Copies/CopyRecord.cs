namespace MailProxy.Moves.ForeignStores.Copies;

/// <summary>
/// What a move has copied. It tells a message that the user has deleted since from one that never reached the live store. It is
/// never a reason to delete. As text it has the lines of <see cref="Watermarks"/>, <c>move=ID</c>, <c>store=ID</c>, <c>listed</c>,
/// <c>merged=UIDVALIDITY=UIDNEXT</c>, <c>settled=WATERMARK</c>, and a line <c>=KEY</c> for each message and script.
/// Moves up to commit e2ebe377 wrote, and read, only the watermarks.
/// </summary>
internal sealed class CopyRecord(Watermarks marks, bool isListed)
{
    private readonly HashSet<ulong> _keys = [];
    private readonly HashSet<ulong> _scripts = [];

    public Watermarks Marks { get; set; } = marks;

    /// <summary>False if only the watermarks say what was copied.</summary>
    public bool IsListed => isListed;

    /// <summary>The id of the move that took the user away, or an empty string.</summary>
    public string Move { get; set; } = "";

    /// <summary>The store whose mailbox is marked. A tool that copies the mark does not change this. Empty in records of 1.2.0.</summary>
    public string Store { get; set; } = "";

    /// <inheritdoc cref="Holding.MergedInto"/>
    public InboxCounters? MergedInto { get; set; }

    /// <summary>No message below these is late. They stand in for the list if that has no place.</summary>
    public Watermarks Settled { get; private set; } = new();

    public static CopyRecord Parse(string text)
    {
        var keysBegin = text.IndexOf("\n=", StringComparison.Ordinal);
        var head = keysBegin < 0 ? text : text[..keysBegin];
        var record = new CopyRecord(Watermarks.Parse(head), head.Split('\n', StringSplitOptions.TrimEntries).Contains("listed"));
        var settled = head.Split('\n').Select(line => line.Split('=', 2)).Where(parts => parts is ["settled", _]);
        record.Settled = Watermarks.Parse(string.Join('\n', settled.Select(parts => parts[1].Replace('=', ' '))));
        foreach (var line in text.AsSpan().EnumerateLines())
        {
            if (line is ['=', .. var digits] && ulong.TryParse(digits, NumberStyles.AllowHexSpecifier, null, out var key))
            {
                // Without a list of messages there are few keys, so the short form can keep them all.
                (record.IsListed ? record._keys : record._scripts).Add(key);
            }
            else if (line.ToString().Split('=') is ["move", var id] && id.All(char.IsAsciiLetterOrDigit))
            {
                record.Move = id;
            }
            else if (line.ToString().Split('=') is ["store", var store])
            {
                record.Store = store;
            }
            else if (line.ToString().Split('=') is ["merged", var first, var second]
                && uint.TryParse(first, NumberStyles.None, null, out var validity) && uint.TryParse(second, NumberStyles.None, null, out var next))
            {
                record.MergedInto = new(validity, next);
            }
        }

        return record;
    }

    /// <summary>Records messages that the live store had under the same UIDs.</summary>
    public void AddCopied(IEnumerable<Mail> mail) => _keys.UnionWith(mail.Select(FirstKeyOf).Where(key => key != 0));

    public void AddCopied(IEnumerable<Script> scripts) => _scripts.UnionWith(scripts.Select(script => (ulong)script.Digest));

    /// <summary>Records other messages that need not be brought over, such as late mail that has been.</summary>
    public void AddSettled(IEnumerable<Mail> mail) => _keys.UnionWith(mail.SelectMany(one => SettledKeysOf(one).Take(1)));

    /// <summary>A later message may have the same content as a copied one, so the UID counts too.</summary>
    public bool WasCopied(Mail mail) => mail.Uid < (Marks.Find(mail.Folder) ?? uint.MaxValue) && KeysOf(mail).Any(Has);

    public bool WasCopied(Script script) => Has((ulong)script.Digest);

    public bool IsLate(Mail mail)
    {
        if (WasCopied(mail) || SettledKeysOf(mail).Any(Has) || mail.Uid < Settled.Of(mail.Folder))
        {
            return false;
        }

        return isListed || mail.Uid >= Marks.Of(mail.Folder);
    }

    /// <summary>Returns the record without its list, so that its size depends only on the number of folders.</summary>
    /// <param name="settled">The old copy, none of whose mail is late any more.</param>
    public CopyRecord Shorten(Mailbox settled)
    {
        var record = new CopyRecord(Marks, isListed: false) { Move = Move, MergedInto = MergedInto, Settled = Watermarks.Of(settled) };
        record._scripts.UnionWith(_scripts);
        return record;
    }

    public override string ToString()
    {
        var text = new StringBuilder($"{Marks}move={Move}\r\n{(isListed ? "listed\r\n" : "")}");

        if (Store.Length > 0)
        {
            text.Append("store=").Append(Store).Append("\r\n");
        }

        // Older versions take each line with two blanks for a watermark of the copy.
        foreach (var line in Settled.ToString().Split("\r\n", StringSplitOptions.RemoveEmptyEntries))
        {
            text.Append("settled=").Append(line.Replace(' ', '=')).Append("\r\n");
        }

        if (MergedInto is { } inbox)
        {
            text.Append(CultureInfo.InvariantCulture, $"merged={inbox.UidValidity}={inbox.UidNext}\r\n");
        }

        foreach (var key in _keys.Union(_scripts))
        {
            text.Append(CultureInfo.InvariantCulture, $"={key:x16}\r\n");
        }

        return text.ToString();
    }

    private static ulong FirstKeyOf(Mail mail) => (ulong)(mail.Message.Guid != 0 ? mail.Message.Guid : mail.Digest);

    private static IEnumerable<ulong> KeysOf(Mail mail) => new[] { (ulong)mail.Message.Guid, (ulong)mail.Digest }.Where(key => key != 0);

    private static IEnumerable<ulong> SettledKeysOf(Mail mail) => KeysOf(mail).Select(key => key ^ mail.Uid);

    private bool Has(ulong key) => _keys.Contains(key) || _scripts.Contains(key);
}
