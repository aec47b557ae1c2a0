using System.Text.Json.Nodes;

namespace MailProxy.ForeignStores.Clients;

/// <summary>
/// Finds the folders of a Dovecot's public namespace with <c>hidden = yes</c>, which IMAP lists like the user's own. They lie
/// outside the user's mail directory and home, at a path without the user's name.
/// </summary>
internal sealed class HiddenNamespaces(Doveadm doveadm, string user)
{
    // No folder has this name. Its path shows where the user's folders lie.
    private const string Unused = "MailProxy-unused";
    private const int FoldersAtOnce = 200;

    private readonly Dictionary<string, bool> _isOutside = new() { ["INBOX"] = false };
    private string? _home;

    /// <param name="prefix">The prefix of the user's own folders.</param>
    public async Task<HashSet<string>> FindAsync(string prefix, IReadOnlyList<string> folders, CancellationToken stop)
    {
        foreach (var names in folders.Where(name => !_isOutside.ContainsKey(name)).Chunk(FoldersAtOnce).ToList())
        {
            var answers = await doveadm.RunAsync([.. names.Prepend(prefix + Unused).Select(Question)], isLong: false, stop);
            var root = PathOf(answers[0])?.Split(Unused)[0];
            foreach (var (name, answer) in names.Zip(answers.Skip(1)))
            {
                _isOutside[name] = root is not null && PathOf(answer) is { } path && await IsOutsideAsync(path, root, stop);
            }
        }

        return [.. folders.Where(name => _isOutside[name])];
    }

    private static string? PathOf(DoveadmAnswer answer) =>
        answer.Rows is JsonArray and [{ } row] && $"{row["path"]}" is ['/', ..] path ? path : null;

    private (string, JsonObject) Question(string name) =>
        ("mailboxPath", new() { ["user"] = user, ["mailbox"] = new JsonArray(Folder.Decode(name)) });

    private async Task<bool> IsOutsideAsync(string path, string root, CancellationToken stop)
    {
        if (path.StartsWith(root, StringComparison.Ordinal) || path.Split('/').Intersect([user, user.Split('@')[0]]).Any())
        {
            return false;
        }

        if (_home is null)
        {
            var answer = await doveadm.RunAsync("user", new() { ["userMask"] = new JsonArray(user), ["field"] = "home" }, stop);
            _home = $"{(answer.Rows as JsonObject)?[user]?["home"]}".TrimEnd('/');
        }

        return _home.Length == 0 || !path.StartsWith($"{_home}/", StringComparison.Ordinal);
    }
}
