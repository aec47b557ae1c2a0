using System.Text.RegularExpressions;

namespace MailProxy.Testing.Mistakes;

/// <summary>Messages and scripts. Many differ only by the id in their last line, and not by header, size or date.</summary>
public static partial class Letters
{
    public static readonly DateTimeOffset Date = new(1999, 1, 1, 0, 0, 0, TimeSpan.Zero);

    public static string PublicId { get; } = IdOf(Site.Everybody, 0);

    public static string IdOf(string user, int number) => $"{user.Split('@')[0]}-{number:0000}";

    public static string OwnerOf(string id) => $"{id.Split('-')[0]}@example.org";

    public static string Message(string id)
    {
        var identity = id[^1] % 2 == 0 ? $"Message-ID: <{id}@example.net>\r\n" : "";
        return $"From: sender@example.net\r\n{identity}Subject: News\r\n\r\nThis is {id}.\r\n";
    }

    /// <summary>The id ends the attachment, so the message is not found once a store has lost that.</summary>
    public static string WithAttachment(string id)
    {
        var filler = string.Concat(Enumerable.Repeat($"{new string('x', 70)}\r\n", 30));
        return "From: sender@example.net\r\nSubject: Invoice\r\nMIME-Version: 1.0\r\n"
            + "Content-Type: multipart/mixed; boundary=part\r\n\r\n--part\r\n\r\nSee the attachment.\r\n"
            + $"--part\r\nContent-Type: application/octet-stream\r\n\r\n{filler}This is {id}.\r\n--part--\r\n";
    }

    public static string Script(string id) => $"keep;\r\n# This is {id}.\r\n";

    public static IEnumerable<string> IdsIn(string text) => LastLine().Matches(text).Select(match => match.Groups[1].Value);

    /// <summary>Mail in somebody else's mailbox is not found.</summary>
    public static IEnumerable<Find> FindsIn(string text, string user, string store, Way way) =>
        IdsIn(text).Where(id => OwnerOf(id) == user).Select(id => new Find(id, store, way));

    public static IEnumerable<Find> SetAsideIn(string folder, string store) =>
        from path in Directory.Exists(folder) ? Directory.GetFiles(folder, "*.tar") : []
        from id in IdsIn(File.ReadAllText(path))
        where OwnerOf(id) != Site.Everybody
        select new Find(id, store, Way.SetAside, Path.GetFileName(path));

    [GeneratedRegex(@"This is ([a-z]+-\d+)\.")]
    private static partial Regex LastLine();
}
