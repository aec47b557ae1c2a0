using System.Text.RegularExpressions;
using Spectre.Console;
using Spectre.Console.Rendering;

namespace MailProxy.Commands;

/// <summary>Standard output, if it is a terminal. The text is the same as in a pipe, but headings and states have colours, and long work has a bar.</summary>
internal sealed partial class Terminal : TextWriter
{
    private readonly StringBuilder _line = new();
    private readonly Lock _gate = new();
    private readonly TaskCompletionSource _ended = new();
    private ProgressTask? _bar;
    private Task _showing = Task.CompletedTask;

    public override Encoding Encoding => Console.OutputEncoding;

    /// <summary>Returns null in a pipe, and for JSON.</summary>
    public static Terminal? Open(ParseResult parsed) =>
        Console.IsOutputRedirected || parsed.Tokens.Any(token => token.Value == "--json") ? null : new();

    public static void Clear() => AnsiConsole.Clear();

    public override void Write(char value)
    {
        lock (_gate)
        {
            if (value == '\n')
            {
                AnsiConsole.Write(new Line(_line.ToString()));
                _line.Clear();
            }
            else if (value != '\r')
            {
                _line.Append(value);
            }
        }
    }

    /// <summary>Shows the progress in the last line. Returns false if the terminal cannot move its cursor.</summary>
    public bool TryShow(BulkMoveProgress progress)
    {
        lock (_gate)
        {
            if (_bar is null && AnsiConsole.Profile.Capabilities.Ansi)
            {
                _showing = AnsiConsole.Progress().Columns(new ProgressBarColumn(), new PercentageColumn(), new TaskDescriptionColumn()).StartAsync(context =>
                {
                    _bar = context.AddTask("users");
                    return _ended.Task;
                });
            }

            var (done, all) = (progress.Moved + progress.Failed, progress.Moved + progress.Failed + progress.Left);
            _bar?.MaxValue(Math.Max(1, all)).Value(done).Description($"{progress.Moved} of {all} users moved"
                + (progress.Failed > 0 ? $", [red]{progress.Failed} failed[/]" : "") + (progress.SecondsLeft is { } left ? $", {TextTable.Age(left)} left" : ""));
            return _bar is not null;
        }
    }

    public override async ValueTask DisposeAsync()
    {
        Write(_line.Length > 0 ? "\n" : "");
        _ended.TrySetResult();
        await _showing;
        await base.DisposeAsync();
    }

    // A state is a whole cell of a table, or the first word of a line.
    [GeneratedRegex(
        @"(?<=^|  )(?:(?<good>OK|online|serving|ready|up|running|done|delivered|relayed)|(?<bad>CRITICAL|critical|offline|no answer|down|failed|needs-operator|refused)"
        + @"|(?<care>WARNING|warning|draining|drained|refusing|ending|stopping|interrupted|deferred|unknown|locked))(?=$|:|;|  | {1,}[A-Z])")]
    private static partial Regex State();

    [GeneratedRegex("^[A-Z0-9 -]+  [A-Z0-9 -]+$")]
    private static partial Regex Heading();

    // Unlike the library's texts, this is not wrapped, which would break tables.
    private sealed class Line(string text) : Renderable
    {
        protected override IEnumerable<Segment> Render(RenderOptions options, int maxWidth)
        {
            var at = 0;
            foreach (Match word in State().Matches(text))
            {
                yield return new(text[at..word.Index]);
                yield return new(word.Value, new Style(word.Groups["good"].Success ? Color.Green : word.Groups["bad"].Success ? Color.Red : Color.Olive));
                at = word.Index + word.Length;
            }

            yield return new(text[at..], new Style(decoration: at == 0 && Heading().IsMatch(text) ? Decoration.Bold : Decoration.None));
            yield return Segment.LineBreak;
        }
    }
}
