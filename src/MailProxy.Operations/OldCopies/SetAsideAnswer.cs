using MailProxy.MoveApi;

namespace MailProxy.Operations.OldCopies;

/// <param name="NotAsked">A sentence for each place whose files may be missing.</param>
public sealed record SetAsideAnswer(IReadOnlyList<SetAsideFile> Files, IReadOnlyList<string> NotAsked) : Answer
{
    internal override bool IsGood => NotAsked.Count == 0;

    internal override string ToText()
    {
        var table = new TextTable("USER", "STORE", "SET ASIDE", "MESSAGES", "SCRIPTS", "SIZE", "CAUSE", "RESTORED", "FILE");
        foreach (var file in Files)
        {
            table.Add(
                file.User, file.Store, Day(file.Time), $"{file.Messages}", $"{file.Scripts}", Amount.Size(file.Octets),
                file.Cause, Day(file.Restored), $"{file.Machine}:{file.Path}");
        }

        return string.Join('\n', [Files.Count == 0 ? "No set-aside mail was found." : table.ToString(), .. NotAsked.Select(ControlCharacters.Escape)]);
    }

    private static string? Day(DateTimeOffset? time) => time?.UtcDateTime.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);
}

public sealed record SetAsideRequest : Request<SetAsideAnswer>
{
    [Argument("USER", "Only the files of this user.")]
    public string? User { get; init; }
}
