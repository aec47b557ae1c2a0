namespace MailProxy.Operations.Sessions;

/// <summary>The logins of the last hour, of all proxies together. Failed logins are counted by reason.</summary>
public sealed record LoginsAnswer(IReadOnlyList<AdminLoginMinute> Minutes, IReadOnlyList<UnansweredProxy> Unanswered) : Answer
{
    /// <summary>The addresses from which most wrong passwords came lately.</summary>
    public IReadOnlyList<AdminGuesser> Clients { get; init; } = [];

    internal override IReadOnlyList<UnansweredProxy> Silent => Unanswered;

    internal static Dictionary<string, int> Failed(IEnumerable<AdminLoginMinute> minutes) =>
        minutes.SelectMany(minute => minute.Failed).GroupBy(reason => reason.Key).ToDictionary(reason => reason.Key, reason => reason.Sum(one => one.Value));

    internal override string ToText()
    {
        var table = new TextTable("LOGINS", "LAST 5 MINUTES", "LAST HOUR");
        void Row(string name, Func<AdminLoginMinute, int> count) => table.Add(
            name, Minutes.TakeLast(5).Sum(count).ToString(CultureInfo.InvariantCulture), Minutes.Sum(count).ToString(CultureInfo.InvariantCulture));
        Row("successful", minute => minute.Served);
        foreach (var (reason, _) in Failed(Minutes).OrderByDescending(reason => reason.Value))
        {
            Row(reason, minute => minute.Failed.GetValueOrDefault(reason));
        }

        return table.ToString();
    }
}

public sealed record LoginsRequest : Request<LoginsAnswer>;
