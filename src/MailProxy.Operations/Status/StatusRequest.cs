using MailProxy.Operations.Diagnostics;

namespace MailProxy.Operations.Status;

public sealed record StatusRequest : Request<StatusAnswer>;

/// <param name="State">That of the worst problem.</param>
/// <param name="Problems">The worst first.</param>
public sealed record StatusAnswer(Severity State, int Proxies, int Stores, IReadOnlyList<ClusterProblem> Problems) : Answer
{
    /// <summary>The exit code of a monitoring plugin that cannot tell.</summary>
    internal const int Unknown = 3;

    internal override int ExitCode => (int)State;

    // Monitoring systems show the first line, and draw the figures after its bar.
    internal override string ToText() => string.Join(
        '\n',
        Problems.Select(problem => $"\n{problem.ToText()}").Prepend(string.Create(
            CultureInfo.InvariantCulture,
            $"{State.ToString().ToUpperInvariant()}: {Summary()} | problems={Problems.Count} proxies={Proxies} stores={Stores}")));

    private string Summary() => Problems.Count == 0 ? "no problem found"
        : ClusterProblem.Plain(string.Join("; ", Problems.Take(3).Select(problem => problem.What))) + (Problems.Count > 3 ? $"; and {Problems.Count - 3} more" : "");
}

/// <param name="Kind">A code for programs, such as <c>store_down</c>.</param>
/// <param name="Subject">A store, a proxy, a user or a job; empty for other kinds.</param>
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
