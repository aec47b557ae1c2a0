namespace MailProxy.Operations;

/// <summary>The result of an operation, or a report of its progress. The public properties are the JSON of <c>--json</c> and of the admin API.</summary>
public abstract record Answer
{
    internal virtual int ExitCode => IsGood && Silent.Count == 0 && Unreached is null && !Losses.Any() ? 0 : 1;

    internal virtual Outcome Outcome => (ExitCode, IsGood) switch
    {
        (0, _) => Outcome.Done,
        (_, true) => Outcome.DoneInPart,
        _ => Outcome.Failed,
    };

    /// <summary>A sentence about the proxies that have missed a change in Consul, or null if none has.</summary>
    internal string? Unreached { get; init; }

    internal virtual bool IsGood => true;

    /// <summary>The proxies that did not answer, so that this answer is incomplete.</summary>
    internal virtual IReadOnlyList<UnansweredProxy> Silent => [];

    /// <summary>A sentence for each gap in the records of the proxies that did answer.</summary>
    internal virtual IEnumerable<string> Losses => [];

    /// <summary>What is written as JSON; null for nothing.</summary>
    internal virtual object? Body => this;

    /// <summary>Returns a sentence for each reason why this answer is incomplete.</summary>
    internal IEnumerable<string> Warnings(bool isChange) => Silent
        .Select(proxy => $"{proxy.Node} does not answer, so {(isChange ? "the change may not have reached it" : "this list is incomplete")}: {proxy.Problem}")
        .Concat(Losses).Append(Unreached).OfType<string>().Select(ControlCharacters.Escape);

    /// <summary>Returns the type of <see cref="Body"/> for a type of answer.</summary>
    internal static Type BodyTypeOf(Type answer) => answer.BaseType is { IsGenericType: true } wrapper ? wrapper.GenericTypeArguments[0] : answer;

    /// <summary>Returns the text for a terminal; null for nothing.</summary>
    internal abstract string? ToText();
}

/// <summary>An answer whose JSON is that of another type, such as a list.</summary>
public abstract record Answer<T>(T Value) : Answer
{
    internal override object? Body => Value;
}

/// <summary>The result of an operation that has told everything in its reports.</summary>
public sealed record Ended(bool IsDone) : Answer
{
    internal IReadOnlyList<UnansweredProxy> Unanswered { get; init; } = [];

    /// <summary>True if an operator has stopped the job before it was done.</summary>
    internal bool IsStopped { get; init; }

    internal override bool IsGood => IsDone;

    internal override Outcome Outcome => IsStopped ? Outcome.Stopped : base.Outcome;

    internal override IReadOnlyList<UnansweredProxy> Silent => Unanswered;

    internal override object? Body => null;

    internal override string? ToText() => null;
}

/// <summary>A warning, for a caller that has no standard error.</summary>
public sealed record Note(string Text) : Answer
{
    internal override string ToText() => Text;
}

public sealed record UnansweredProxy(string Node, string Problem);
