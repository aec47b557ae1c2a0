namespace MailProxy.Operations;

/// <summary>The result of an operation, or a report of its progress. The public properties are the JSON of <c>--json</c> and of the admin API.</summary>
public abstract record Answer
{
    internal virtual int ExitCode => IsGood && Silent.Count == 0 ? 0 : 1;

    internal virtual bool IsGood => true;

    /// <summary>The proxies that did not answer, so that this answer is incomplete.</summary>
    internal virtual IReadOnlyList<UnansweredProxy> Silent => [];

    /// <summary>What is written as JSON; null for nothing.</summary>
    internal virtual object? Body => this;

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

    internal override bool IsGood => IsDone;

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
