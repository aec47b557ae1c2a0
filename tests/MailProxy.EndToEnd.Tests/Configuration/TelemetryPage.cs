using System.Text.RegularExpressions;
using MailProxy.Proxy.Failures;

namespace MailProxy.EndToEnd.Tests.Configuration;

/// <summary>
/// Writes docs/telemetry-reference.md. Log events and metrics are read from the source text, because most of them exist at run time only while their part
/// of a node works.
/// </summary>
internal static partial class TelemetryPage
{
    private const string Literal = @"""(?<part>(?:[^""\\]|\\.)*)""";
    private const string Literals = Literal + @"(?:\s*\+\s*" + Literal + ")*";

    private static readonly string[] Levels = ["Critical", "Error", "Warning", "Information", "Debug", "varies"];

    public static string Write(string source)
    {
        var files = System.IO.Directory.EnumerateFiles(source, "*.cs", SearchOption.AllDirectories)
            .Select(file => (File: file, Folders: Path.GetRelativePath(source, file).Split(Path.DirectorySeparatorChar)))
            .Where(file => file.Folders[0] != "MailProxy.Dev" && !file.Folders.Any(folder => folder is "obj" or "bin"))
            .ToLookup(file => file.Folders[0] == "MailProxy.Store", file => File.ReadAllText(file.File));
        string[] lines =
        [
            "# Failures, log events and metrics",
            "",
            $"This page is generated from the code by `{TelemetryPageTests.Command}`.",
            "[Telemetry](telemetry.md) explains it.",
            .. Table("Failures", "failure | IMAP | POP3 | SMTP login | SMTP and LMTP, RCPT or DATA | text | log level", Failures()),
            .. Table("Events of a proxy or any node", "level | id | text", Events(files[false])),
            .. Table("Events of a store", "level | id | text", Events(files[true])),
            .. Table("Metrics", "metric | kind, unit | what it measures", Metrics(files.SelectMany(texts => texts))),
        ];
        return string.Join('\n', lines) + "\n";
    }

    private static string[] Table(string title, string columns, IEnumerable<string> rows) =>
        ["", $"## {title}", "", $"| {columns} |", "|" + string.Concat(columns.Split('|').Select(_ => "---|")), .. rows.Select(row => $"| {row} |")];

    // FailureTable is internal to its project.
    private static IEnumerable<string> Failures()
    {
        var rowOf = typeof(ProxyFailure).Assembly.GetType("MailProxy.Proxy.Failures.FailureTable", throwOnError: true)!.GetMethod("Of")!;
        foreach (var failure in Enum.GetValues<ProxyFailure>())
        {
            var row = rowOf.Invoke(null, [failure])!;
            string Cell(string name) => row.GetType().GetProperty(name)!.GetValue(row)!.ToString()!;
            string Code(string name) => Cell(name).Length == 0 ? "-" : $"`{Cell(name)}`";
            yield return $"{Code("Metric")} | {Code("Imap")} | {Code("Pop3")} | {Code("SmtpAuth")} | {Code("SmtpRecipient")}"
                + $" | {Cell("Text")} | {Cell("Level")}";
        }
    }

    private static IEnumerable<string> Events(IEnumerable<string> texts) =>
        texts.SelectMany(text => LogEvent().Matches(text))
            .Select(match => (
                Level: match.Groups["level"].Success ? match.Groups["level"].Value : "varies",
                Id: match.Groups["id"].Value,
                Text: Regex.Unescape(string.Concat(match.Groups["part"].Captures.Select(part => part.Value)))))
            .Where(line => line.Text.Contains(' ', StringComparison.Ordinal))
            .OrderBy(line => Array.IndexOf(Levels, line.Level))
            .ThenBy(line => line.Text, StringComparer.Ordinal)
            .ThenBy(line => line.Id, StringComparer.Ordinal)
            .Select(line => $"{line.Level} | {line.Id} | `{line.Text}`")
            .Distinct();

    private static IEnumerable<string> Metrics(IEnumerable<string> texts) =>
        texts.SelectMany(text => Instrument().Matches(text))
            .Select(match => match.Groups)
            .OrderBy(found => found["name"].Value, StringComparer.Ordinal)
            .Select(found =>
                $"`{found["name"].Value}` | {found["kind"].Value}" + (found["unit"].Success ? $", `{found["unit"].Value}`" : "") + $" | {found["what"].Value}");

    // A method with [LoggerMessage], or a direct call above the level Debug.
    [GeneratedRegex(
        @"(?:\[LoggerMessage\(\s*(?:EventId = )?(?<id>\d+)?[\s,]*(?:(?:Level = )?LogLevel\.(?<level>\w+))?"
        + @"|\.Log(?<level>Critical|Error|Warning|Information)\(|[Ll]ogger\.Log\()[^"";]*" + Literals)]
    private static partial Regex LogEvent();

    [GeneratedRegex(
        @"(?<kind>UpDownCounter|Counter|Histogram|Gauge)(?:<\w+>)?\(\s*""(?<name>mailproxy\.[a-z._]+)"","
        + @"[^;]*?(?:""(?<unit>[^""]*)""|null),\s*""(?<what>[^""]+\.)""")]
    private static partial Regex Instrument();
}
