using MailProxy.Moves.Locating;
using MailProxy.Operations.Diagnostics;
using MailProxy.Operations.Locating;

namespace MailProxy.Operations.Status;

/// <param name="State">That of the worst problem.</param>
/// <param name="Problems">The worst first.</param>
public sealed record StatusAnswer(Severity State, int Proxies, int Stores, IReadOnlyList<ClusterProblem> Problems) : Answer
{
    /// <summary>The exit code of a monitoring plugin that cannot tell.</summary>
    internal const int Unknown = 3;

    /// <summary>What <c>locate --all</c> last found, or null.</summary>
    public SearchEnd? LastSearch { get; init; }

    internal override int ExitCode => (int)State;

    // Monitoring systems show the first line, and draw the figures after its bar.
    internal override string ToText() => string.Join(
        '\n',
        Problems.Select(problem => $"\n{problem.ToText()}").Prepend(string.Create(
            CultureInfo.InvariantCulture,
            $"{State.ToString().ToUpperInvariant()}: {Summary()} | problems={Problems.Count} proxies={Proxies} stores={Stores}"))) + SearchText();

    private string SearchText() => LastSearch is { } search
        ? $"\n\nThe last search for the users' mail, at {Diagnosis.Time(search.Ended)}, found {LocationText.Summary(search)}"
        : "";

    private string Summary() => Problems.Count == 0 ? "no problem found"
        : ClusterProblem.Plain(string.Join("; ", Problems.Take(3).Select(problem => problem.What))) + (Problems.Count > 3 ? $"; and {Problems.Count - 3} more" : "");
}

/// <param name="Kind">A code for programs, such as <c>store_down</c>.</param>
/// <param name="Subject">A store, a proxy, a listener, a user or a job; empty for other kinds.</param>
/// <param name="Who">Who feels it.</param>
/// <param name="Since">Null if it is not known.</param>
/// <param name="SeenBy">The proxies that report it.</param>
public sealed record ClusterProblem(
    Severity Severity, string Kind, string Subject, string What, string Detail, string Who, DateTimeOffset? Since, string Remedy, IReadOnlyList<string> SeenBy)
{
    internal static string Plain(string text) => ControlCharacters.Escape(text).Replace('|', '/');

    internal string ToText() => string.Join('\n', new[]
    {
        $"{Severity.ToString().ToLowerInvariant(),-9} {What}{(Detail.Length > 0 ? $": {Detail}" : "")}", $"  who     {Who}",
        Since is { } since ? $"  since   {Diagnosis.Time(since)}, {Diagnosis.Ago(since, DateTimeOffset.UtcNow)}" : null, $"  do      {Remedy}",
    }.OfType<string>().Select(Plain));
}
