using MailProxy.Moves;

namespace MailProxy.WebConsole.Parts;

/// <summary>What a page knows of one change that an operator has asked for.</summary>
internal sealed class Change(string title, Request request)
{
    private const int MostLines = 8;

    public string Title => title;

    public Request Request => request;

    public ElementReference Heading { get; set; }

    public List<string> Lines { get; } = [];

    public BulkMoveProgress? Progress { get; private set; }

    public string? Problem { get; private set; }

    /// <summary>Null while the change runs.</summary>
    public Outcome? Outcome { get; private set; }

    public bool IsRunning => Outcome is null;

    public string State => Outcome?.Word() ?? "running";

    public void Add(Answer report)
    {
        switch (report)
        {
            case MoveAnswer { Value: MoveProblem failed }:
                AddProblem(failed.Error);
                break;
            case MoveAnswer { Value: BulkMoveProgress progress }:
                Progress = progress;
                break;
            case not Ended:
                Lines.Add(Words.OfProgress(report));
                Lines.RemoveRange(0, Math.Max(0, Lines.Count - MostLines));
                break;
        }
    }

    public void End(Answer answer)
    {
        Outcome = answer.Outcome;
        if (Outcome == Operations.Outcome.Failed)
        {
            Problem ??= "This has not succeeded.";
        }
        else if (Outcome == Operations.Outcome.Stopped && Problem is not null)
        {
            Lines.Add(Problem);
            Problem = null;
        }
    }

    /// <summary>After <see cref="End"/>, this only adds what the answer lacks.</summary>
    public void Fail(string problem)
    {
        Outcome ??= Operations.Outcome.Failed;
        AddProblem(problem);
    }

    private void AddProblem(string problem) => Problem = $"{Problem} {problem}".Trim();
}
