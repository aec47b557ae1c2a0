namespace MailProxy.WebConsole.Api;

/// <summary>The answer of <c>GET /users/{user}</c>.</summary>
/// <param name="Cause">A code for the reason why the user cannot log in; <c>none</c> if the user can log in.</param>
/// <param name="Sentence">The reason why the user cannot log in, as text for the operator.</param>
public sealed record UserAnswer(string User, string? Cause, string? Sentence, IReadOnlyList<AdminUser> Nodes, IReadOnlyList<UnansweredProxy> Unanswered);

/// <summary>A user's route, as <c>mailproxy route --json</c> prints it.</summary>
public sealed record RouteAnswer(string? Store, string? State, string? Dial, string? Server, string Outcome, string Detail, IReadOnlyList<RouteRule> Rules);

/// <param name="Key">Where the rule is stored in Consul or in the directory.</param>
/// <param name="Says">The rule's result for this user.</param>
public sealed record RouteRule(string Rule, string Key, string Says, bool Decides);
