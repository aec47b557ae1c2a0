using System.Security.Cryptography;

namespace MailProxy.Moves.ForeignStores.Copies;

/// <summary>The UIDNEXT that each of a user's folders had when it was copied. Messages from there on came later.</summary>
internal sealed class Watermarks
{
    private readonly List<(uint Validity, uint Next, string Name)> _folders = [];
    private readonly Dictionary<(string Name, uint Validity), uint?> _found = [];

    /// <summary>The counters of the INBOX, or null.</summary>
    public InboxCounters? Inbox =>
        _folders.Where(one => one.Name == "INBOX").Select(one => new InboxCounters(one.Validity, one.Next)).FirstOrDefault();

    public static Watermarks Of(Mailbox mailbox)
    {
        var marks = new Watermarks();
        marks._folders.AddRange(mailbox.Folders.Select(folder => (folder.UidValidity, folder.UidNext, KeyOf(folder))));
        return marks;
    }

    /// <summary>Reads <see cref="ToString"/>. Other lines are skipped.</summary>
    public static Watermarks Parse(string text)
    {
        var marks = new Watermarks();
        foreach (var line in text.Split('\n'))
        {
            if (line.Trim().Split(' ') is [var validity, var next, var name] && Number(validity) is { } first && Number(next) is { } second)
            {
                marks._folders.Add((first, second, name));
            }
        }

        return marks;

        static uint? Number(string text) => uint.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;
    }

    /// <summary>Returns the first UID that was not copied. A renamed folder is known by its UIDVALIDITY.</summary>
    public uint Of(Folder folder) => Find(folder) ?? 1;

    /// <summary>Returns null if no folder had this UIDVALIDITY.</summary>
    public uint? Find(Folder folder)
    {
        if (!_found.TryGetValue((folder.Name, folder.UidValidity), out var next))
        {
            var (key, alike) = (KeyOf(folder), _folders.FindAll(one => one.Validity == folder.UidValidity));
            next = alike.Exists(one => one.Name == key) ? alike.Find(one => one.Name == key).Next : alike.Min(one => (uint?)one.Next);
            _found[(folder.Name, folder.UidValidity)] = next;
        }

        return next;
    }

    /// <summary>False if an INBOX with mail was copied, and this one does not continue it.</summary>
    public bool IsContinuedBy(Folder? inbox)
    {
        if (Inbox is not { UidNext: > 1 } copied)
        {
            return true;
        }

        if (inbox is null)
        {
            return false;
        }

        var live = new LiveMail("", [new InboxCounters(inbox.UidValidity, inbox.UidNext).ToFolder()], []);
        return !new CopyComparison([copied.ToFolder()], live, isWhole: false).IsParted;
    }

    public override string ToString() =>
        string.Concat(_folders.Select(one => string.Create(CultureInfo.InvariantCulture, $"{one.Validity} {one.Next} {one.Name}\r\n")));

    private static string KeyOf(Folder folder) =>
        folder.Name == "INBOX" ? folder.Name : Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(folder.Path)), 0, 4);
}
