using MailProxy.Moves.Locating;
using MailProxy.Operations.Diagnostics;
using MailProxy.Operations.Locating;

namespace MailProxy.Operations.Users;

public sealed record WhyRequest : Request<WhyAnswer>
{
    [Argument("USER", "The name as the user types it.")]
    public required string User { get; init; }

    [Option("As a client of this protocol. Default: that of the last refused login, or imap.", Values = ["imap", "pop3", "submission", "sieve"])]
    public string? Protocol { get; init; }

    [Option("The user's address: also show what failed from there before a name was sent, such as TLS.", Placeholder = "ADDRESS")]
    public string? Client { get; init; }

    [Option("Do not ask the stores where the user's mail is.")]
    public bool NoLocate { get; init; }

    internal override string? Problem() => ClientProblem(Client);
}

/// <param name="Cause">A code for the reason why the user cannot log in; <c>none</c> if the user can log in. Null if no proxy answered.</param>
/// <param name="Sentence">The reason as text for the operator.</param>
public sealed record WhyAnswer(string User, string? Cause, string? Sentence, IReadOnlyList<AdminUser> Nodes, IReadOnlyList<UnansweredProxy> Unanswered) : Answer
{
    /// <summary>What <c>locate</c> says. Null if the stores were not asked.</summary>
    public UserLocation? Location { get; init; }

    /// <summary>The sentence without its command lines, for the console, which has buttons instead.</summary>
    internal string? Explanation { get; init; } = Sentence;

    internal override bool IsGood => Cause == "none";

    internal override IReadOnlyList<UnansweredProxy> Silent => Unanswered;

    /// <summary>Returns the user's route at the first proxy that knows one, or null.</summary>
    public RouteReport? FindRoute() => Nodes.Select(Diagnosis.RouteOf).FirstOrDefault(route => route is not null);

    internal override string? ToText() => Sentence is null ? null
        : $"{ControlCharacters.Escape(Sentence)}\n\n{WhyText.Of(Nodes)}{(Location is null ? "" : $"\n\n{LocationText.Of(Location)}")}";
}
