namespace MailProxy.Commands;

/// <summary>
/// <c>mailproxy user test USER</c>: asks for a password, and checks it in the directory as a login would. Prints every step and the result. The command asks
/// the directory directly, without the proxies' caches.
/// </summary>
internal static class UserTestCommand
{
    // This limit is longer than the timeout of every kind of directory, so the operator sees the directory's own error message.
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    public static Command Create()
    {
        var user = new Argument<string>("USER") { Description = "The name as the user types it." };
        var protocol = new Option<string>("--protocol") { Description = "As if logging in by this protocol.", DefaultValueFactory = _ => "imap" };
        protocol.AcceptOnlyFromAmong("imap", "pop3", "submission", "sieve", "http");
        var client = CommandChecks.ClientOption("As if coming from this address.");
        var mechanism = new Option<string>("--mechanism")
        {
            Description = "As if with this mechanism. OAUTHBEARER and XOAUTH2 ask for a token.",
            DefaultValueFactory = _ => "PLAIN",
        };
        mechanism.AcceptOnlyFromAmong("PLAIN", "OAUTHBEARER", "XOAUTH2");
        return OperatorCommand.WithConfig(
            new Command("test", "Try a password or token at the directory, like a login. Asks for it (or reads a line of standard input).")
            {
                user, protocol, client, mechanism,
            },
            (parsed, config, isJson, stop) => TestAsync(
                config, parsed.GetRequiredValue(user), parsed.GetRequiredValue(protocol), parsed.GetValue(client), parsed.GetRequiredValue(mechanism), isJson,
                stop));
    }

    private static async Task<int> TestAsync(
        ProxyConfig config, string user, string protocol, string? client, string mechanism, bool isJson, CancellationToken stop)
    {
        var secretName = mechanism == "PLAIN" ? "password" : "token";
        if (PasswordPrompt.Read($"The {secretName} of {user}: ") is not { } octets)
        {
            await Terminal.Error.WriteLineAsync($"No {secretName} was given.");
            return 2;
        }

        using var password = new Secret(octets);
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(stop);
        patience.CancelAfter(Patience);
        await using var directory = UserDirectoryFactory.Create(
            config.Directory, NullLoggerFactory.Instance, TimeProvider.System, masterSeparator: config.Authentication.MasterSeparator);
        var report = new UserTestReport(user, isJson ? null : Terminal.Out);
        try
        {
            await directory.StartAsync(patience.Token);
            if (directory.Unreadiness is { } unready)
            {
                report.Step($"the directory is not ready: {unready}");
            }

            report.LookedUp(await directory.LookUpAsync(user, patience.Token));
            var from = client is null ? null : new IPEndPoint(IPAddress.Parse(client), 0);
            var request = new AuthenticationRequest(user, "", password, mechanism, protocol, from, IsEncrypted: true) { Trace = report.Step };
            report.Judged(await directory.AuthenticateAsync(request, patience.Token));
            if (mechanism == "PLAIN")
            {
                // A user learns that the account is disabled or expired only after giving the right password. An operator sees this even after a wrong
                // password.
                report.Inspected(await directory.InspectAsync(user, protocol, patience.Token));
            }
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            return await OperatorCommand.RefuseAsync($"The directory did not answer within {Patience.TotalMinutes:0} min.");
        }

        if (isJson)
        {
            Terminal.Out.WriteLine(OperatorCommand.Json(report.ToJson()));
        }

        return report.IsAuthenticated ? 0 : 1;
    }
}
