using System.Globalization;
using System.Text.RegularExpressions;
using MailProxy.EndToEnd.Tests.Moves.Chaos;

namespace MailProxy.EndToEnd.Tests.Servers.Chaos;

/// <summary>Reads from a Dovecot 2.3 log which user was served when. The log must use <see cref="Timestamp"/>.</summary>
internal static partial class DovecotSpans
{
    /// <summary>Dovecot's setting <c>log_timestamp</c>: seconds since 1970, with microseconds.</summary>
    public const string Timestamp = "%s.%{usecs} ";

    // The tolerance in seconds. Dovecot's log process stamps a line when it reads it, which is a little after the event.
    private const double LogDelay = 0.05;

    /// <summary>
    /// Returns the spans from all runs of a server. Lines logged after a kill are ignored, because their writers could no longer touch a mailbox.
    /// </summary>
    /// <param name="samples">Taken during the whole run. They count only for sessions whose end is not in the log.</param>
    public static IReadOnlyList<ServingSpan> Of(
        string server, IEnumerable<ChaosRun> runs, IReadOnlyList<OpenConnections> freezes, IReadOnlyList<OpenConnections> samples)
    {
        var spans = new List<ServingSpan>();
        var processes = new Dictionary<string, int>(StringComparer.Ordinal);
        foreach (var run in runs)
        {
            var end = run.Killed ?? double.MaxValue;
            var open = new Dictionary<string, (string User, string What, double From)>(StringComparer.Ordinal);

            // One process logs the beginning of a session, and another logs its end. For a very short session, the end may be logged first.
            var ended = new HashSet<string>(StringComparer.Ordinal);
            foreach (Match line in LinePattern().Matches(run.Output))
            {
                var at = ChaosClock.OfUnixTime(double.Parse(line.Groups["time"].ValueSpan, CultureInfo.InvariantCulture));
                var (user, session) = (line.Groups["user"].Value, line.Groups["session"].Value);
                if (at > end)
                {
                    break;
                }

                if (line.Groups["login"].Success)
                {
                    var what = $"{line.Groups["login"].Value} session {session}";
                    processes[what] = int.Parse(line.Groups["process"].ValueSpan, CultureInfo.InvariantCulture);
                    if (ended.Remove(session))
                    {
                        spans.Add(new ServingSpan(server, user, what, at, at, IsInstant: false));
                    }
                    else
                    {
                        open[session] = (user, what, at);
                    }
                }
                else if (line.Groups["saved"].Success)
                {
                    spans.Add(new ServingSpan(server, user, $"lmtp session {session}", at - LogDelay, at, IsInstant: true));
                }
                else if (open.Remove(session, out var begin))
                {
                    spans.Add(new ServingSpan(server, begin.User, begin.What, begin.From, Math.Max(begin.From, at - LogDelay), IsInstant: false));
                }
                else
                {
                    ended.Add(session);
                }
            }

            foreach (var (user, what, from) in open.Values)
            {
                var unended = new ServingSpan(server, user, what, from, end, IsInstant: false, IsKilled: run.Killed is not null);
                spans.Add(EndIfClosed(unended, processes[what], samples));
            }
        }

        return spans.ConvertAll(span => span.IsInstant ? span : EndIfClosed(span, processes[span.What], freezes));
    }

    // Dovecot closes the connection before it logs the end. A process that is frozen or blocked in between logs it late, or never.
    private static ServingSpan EndIfClosed(ServingSpan span, int process, IReadOnlyList<OpenConnections> looks)
    {
        var closed = looks.FirstOrDefault(look => look.At > span.From && look.At < span.Until && !look.Connected.Contains(process));
        if (closed is null)
        {
            return span;
        }

        return span with { Until = Math.Max(span.From, closed.At - LogDelay), IsKilled = false };
    }

    [GeneratedRegex(
        @"^(?<time>\d+\.\d{6}) (?:(?<login>imap|pop3)-login: Info: Login: user=<(?<user>[^>]+)>.* mpid=(?<process>\d+),.* session=<(?<session>[^>]+)>"
        + @"|(?:imap|pop3)\((?<user>[^)]+)\)<\d+><(?<session>[^>]+)>: Info: (?:Disconnected|Connection closed|Logged out)"
        + @"|lmtp\((?<user>[^)]+)\)<\d+><(?<session>[^>]+)>: Info: .*(?<saved>saved mail to))",
        RegexOptions.Multiline)]
    private static partial Regex LinePattern();
}
