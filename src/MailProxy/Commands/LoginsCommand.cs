namespace MailProxy.Commands;

/// <summary><c>mailproxy logins</c>: counts the logins of the last hour at all proxies. Failed logins are counted by reason.</summary>
internal static class LoginsCommand
{
    private const int Minutes = 60;

    public static Command Create() => OperatorCommand.WithProxies(
        new Command("logins", "Count the logins of the last hour, and why some have failed."),
        async (_, nodes, isJson, stop) =>
        {
            var answers = await nodes.AskAsync(null, (client, at, token) => client.LoginsAsync(at, token), stop);
            var minutes = Add([.. answers.Select(answer => answer.Value).OfType<AdminLogins>()], DateTimeOffset.UtcNow);
            return await OperatorCommand.TellAsync(
                answers, () => isJson ? OperatorCommand.Json(new { minutes, unanswered = OperatorCommand.Unanswered(answers) }) : Text(minutes));
        });

    // Adds up the logins of all proxies for each minute of the last hour, including minutes without logins.
    private static IReadOnlyList<AdminLoginMinute> Add(IReadOnlyList<AdminLogins> nodes, DateTimeOffset now)
    {
        var last = new DateTimeOffset(now.Ticks - (now.Ticks % TimeSpan.TicksPerMinute), TimeSpan.Zero);
        var known = nodes.SelectMany(node => node.Minutes).ToLookup(minute => minute.Minute);
        return
        [
            .. Enumerable.Range(0, Minutes).Select(index => last.AddMinutes(index + 1 - Minutes)).Select(
                minute => new AdminLoginMinute(minute, known[minute].Sum(one => one.Served), Failed(known[minute]))),
        ];
    }

    private static Dictionary<string, int> Failed(IEnumerable<AdminLoginMinute> minutes) =>
        minutes.SelectMany(minute => minute.Failed).GroupBy(reason => reason.Key).ToDictionary(reason => reason.Key, reason => reason.Sum(one => one.Value));

    private static string Text(IReadOnlyList<AdminLoginMinute> minutes)
    {
        var table = new TextTable("LOGINS", "LAST 5 MINUTES", "LAST HOUR");
        void Row(string name, Func<AdminLoginMinute, int> count) => table.Add(
            name, minutes.TakeLast(5).Sum(count).ToString(CultureInfo.InvariantCulture), minutes.Sum(count).ToString(CultureInfo.InvariantCulture));
        Row("successful", minute => minute.Served);
        foreach (var (reason, _) in Failed(minutes).OrderByDescending(reason => reason.Value))
        {
            Row(reason, minute => minute.Failed.GetValueOrDefault(reason));
        }

        return table.ToString();
    }
}
