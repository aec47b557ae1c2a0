namespace MailProxy.Commands;

/// <summary>
/// <c>mailproxy sessions kick USER</c> or <c>--id ID</c>: ends sessions at all proxies. If a session is in the middle of a mail command, its proxy first lets
/// that command finish. Then the proxy sends the protocol's last line, such as <c>* BYE</c>. If the session has not ended after Limits:Goodbye, the proxy just
/// closes the connection. Users can log in again at once. The exit code is 1 if a proxy did not answer, or if no session has the id.
/// </summary>
internal static class SessionsKickCommand
{
    public static Command Create()
    {
        var user = new Argument<string?>("USER") { Description = "All sessions of this user. Write the name as for a login.", Arity = ArgumentArity.ZeroOrOne };
        var id = new Option<string?>("--id") { Description = "The session with this id, from mailproxy sessions or a log." };
        var command = new Command("kick", "End all sessions of a user, or one session. Users can log in again at once.") { user, id };
        command.Validators.Add(result =>
        {
            if (result.GetValue(user) is null == result.GetValue(id) is null)
            {
                result.AddError("Name either a user, or a session by --id.");
            }
        });
        return OperatorCommand.WithProxies(
            command, (parsed, nodes, isJson, stop) => KickAsync(nodes, parsed.GetValue(user)?.ToLowerInvariant(), parsed.GetValue(id), isJson, stop),
            isChange: true);
    }

    private static async Task<int> KickAsync(ProxyNodes nodes, string? user, string? id, bool isJson, CancellationToken stop)
    {
        var answers = await nodes.AskAsync(null, (client, at, token) => client.KickAsync(at, user, id, token), stop);
        var kicked = answers.Sum(answer => answer.Value?.Sessions ?? 0);
        var exit = await OperatorCommand.TellAsync(answers, () => isJson
            ? OperatorCommand.Json(new
            {
                kicked,
                nodes = answers.Select(answer => new { node = answer.Proxy.Node, kicked = answer.Value?.Sessions, problem = answer.Problem }),
            })
            : kicked == 0 ? $"{user ?? id} has no session."
            : $"{kicked} {(kicked == 1 ? "session" : "sessions")} of {user ?? id} told to end.");

        // It is no error if a user has no sessions. But an unknown session id may be a typing mistake.
        return id is not null && kicked == 0 ? 1 : exit;
    }
}
