namespace MailProxy.Commands;

/// <summary>
/// <c>mailproxy user unblock USER</c> and <c>--client ADDRESS</c>: make all proxies forget the wrong passwords of a user, or those from an IP address. If both
/// are given, the proxies forget only the wrong passwords that were sent for this user from this address. The exit code is 1 if a proxy did not answer.
/// </summary>
internal static class UserUnblockCommand
{
    public static Command Create()
    {
        var user = new Argument<string?>("USER")
        {
            Description = "The user whose logins are refused after too many attempts. Write the name as for a login.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var client = CommandChecks.ClientOption("An address from which logins are refused (IPv6: its /64).");
        var command = new Command("unblock", "Accept logins again after too many wrong passwords, on all proxies.") { user, client };
        command.Validators.Add(result =>
        {
            if (result.GetValue(user) is null && result.GetValue(client) is null)
            {
                result.AddError("Name a user, an address by --client, or both.");
            }
        });
        return OperatorCommand.WithProxies(
            command,
            (parsed, nodes, isJson, stop) => UnblockAsync(nodes, parsed.GetValue(user)?.ToLowerInvariant(), parsed.GetValue(client), isJson, stop),
            isChange: true);
    }

    private static async Task<int> UnblockAsync(ProxyNodes nodes, string? user, string? client, bool isJson, CancellationToken stop)
    {
        var answers = await nodes.AskAsync(null, (admin, at, token) => admin.UnblockAsync(at, user, client, token), stop);
        var forgotten = answers.Sum(answer => answer.Value?.Forgotten ?? 0);
        var whom = string.Join(" and ", new[] { user, client }.OfType<string>());
        return await OperatorCommand.TellAsync(answers, () => isJson
            ? OperatorCommand.Json(new
            {
                forgotten,
                nodes = answers.Select(answer => new { node = answer.Proxy.Node, forgotten = answer.Value?.Forgotten, problem = answer.Problem }),
            })
            : forgotten == 0 ? $"{whom} was not blocked."
            : $"{whom} may log in again: the wrong passwords are forgotten.");
    }
}
