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

    public static string Script(string id) => $"keep;\r\n# This is {id}.\r\n";

    public static IEnumerable<string> IdsIn(string text) => LastLine().Matches(text).Select(match => match.Groups[1].Value);

    /// <summary>Mail in somebody else's mailbox is not found.</summary>
    public static IEnumerable<Find> FindsIn(string text, string user, string store, Way way) =>
        IdsIn(text).Where(id => OwnerOf(id) == user).Select(id => new Find(id, store, way));

    public static IEnumerable<Find> SetAsideIn(string folder, string store) =>
        from path in Directory.Exists(folder) ? Directory.GetFiles(folder, "*.tar") : []
        from id in IdsIn(File.ReadAllText(path))
        where id != PublicId
        select new Find(id, store, Way.SetAside, Path.GetFileName(path));

    [GeneratedRegex(@"This is ([a-z]+-\d+)\.")]
    private static partial Regex LastLine();
}
