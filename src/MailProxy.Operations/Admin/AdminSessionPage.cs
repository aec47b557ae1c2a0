using MailProxy.Http;

namespace MailProxy.Operations.Admin;

/// <summary>The answer to <c>GET /v1/sessions</c>.</summary>
/// <param name="Total">Number of sessions on all pages.</param>
/// <param name="Next">The value of <c>?after=</c> in the request for the next page; null if this is the last page.</param>
public sealed record AdminSessionPage(string Node, IReadOnlyList<AdminSession> Sessions, int Total, string? Next);
