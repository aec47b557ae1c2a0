namespace MailProxy.WebConsole.Parts;

/// <summary>Makes the columns that many tables have.</summary>
internal static class Columns
{
    public static string PageOf(string user) => $"console/users/{Uri.EscapeDataString(user)}";

    public static TableColumn<T> Time<T>(this BrowserClock clock, string name, Func<T, DateTimeOffset?> time) => new(name, row => clock.Time(time(row)))
    {
        Brief = row => clock.Brief(time(row)),
        Rank = row => time(row)?.ToUnixTimeMilliseconds() ?? 0,
    };

    /// <param name="words">Formats the number for the row's line. The export has the plain number.</param>
    public static TableColumn<T> Number<T>(string name, Func<T, long?> number, Func<long, string>? words = null) =>
        new(name, row => number(row)?.ToString(CultureInfo.InvariantCulture))
        {
            Brief = row => number(row) is { } known && words is not null ? words(known) : Words.Number(number(row)),
            Rank = row => number(row) ?? -1,
        };

    public static TableColumn<T> User<T>(Func<T, string?> user) =>
        new("User", user, ColumnKind.Wide) { Link = row => user(row) is { } name ? PageOf(name) : null };
}
