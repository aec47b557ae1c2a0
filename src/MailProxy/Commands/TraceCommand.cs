namespace MailProxy.Commands;

/// <summary>
/// <c>mailproxy trace --user USER</c> and <c>--client ADDRESS</c>: shows what mail programs, proxies and stores say to each other until login. The command
/// watches all proxies at once. Passwords are left out.
/// </summary>
internal static class TraceCommand
{
    public static Command Create()
    {
        var user = new Option<string?>("--user") { Description = "Only logins of this user. The name as for a login." };
        var client = new Option<string?>("--client") { Description = "Only logins from this address or network, such as 192.0.2.0/24." };
        var seconds = new Option<int>("--seconds") { Description = "End after this time.", DefaultValueFactory = _ => 300 };
        CommandChecks.RequireNumber(seconds, 1, AdminLimits.MostTraceSeconds);
        client.Validators.Add(result =>
        {
            if (result.Tokens is [var token] && AdminTraceFilter.NetworkOf(token.Value) is null)
            {
                result.AddError($"--client: '{token.Value}' is neither an IP address nor a network such as 192.0.2.0/24.");
            }
        });
        var command = new Command("trace", "Watch logins live: what mail program, proxies and store say until login. Passwords are left out.") { user, client, seconds };
        command.Validators.Add(result =>
        {
            if (string.IsNullOrWhiteSpace(result.GetValue(user)) && result.GetValue(client) is null)
            {
                result.AddError("Name a user by --user, or an address by --client.");
            }
        });
        return OperatorCommand.WithProxies(
            command,
            (parsed, nodes, isJson, stop) => WatchAsync(nodes, parsed.GetValue(user), parsed.GetValue(client), parsed.GetValue(seconds), isJson, stop));
    }

    private static async Task<int> WatchAsync(ProxyNodes nodes, string? user, string? client, int seconds, bool isJson, CancellationToken stop)
    {
        var output = TextWriter.Synchronized(Terminal.Out);
        if (!isJson)
        {
            await Terminal.Error.WriteLineAsync($"Waiting for logins, for {seconds} s. Ctrl-C ends this.");
        }

        try
        {
            var answers = await nodes.FollowAsync(
                (admin, node, at, token) => admin.TraceAsync(
                    at, user, client, seconds, line => output.WriteLine(isJson ? Json(node, line) : Text(node, line)), token),
                stop);
            return await OperatorCommand.TellUnansweredAsync(answers);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            return 0;
        }
    }

    private static string Json(string node, AdminTraceLine line) => OperatorCommand.JsonLine(new
    {
        node,
        line.Time,
        line.Milliseconds,
        line.Session,
        line.From,
        To = line.To.Length > 0 ? line.To : null,
        line.Text,
    });

    private static string Text(string node, AdminTraceLine line) => string.Create(
        CultureInfo.InvariantCulture,
        $"{line.Time.ToLocalTime():HH:mm:ss.fff} {node} {line.Session} {(line.To.Length > 0 ? $"to {line.To}" : line.From),-9} {ControlCharacterEscaper.Escape(line.Text)}");
}
