namespace MailProxy.Commands;

/// <summary>
/// <c>mailproxy certificates renew</c>: makes one proxy order a new certificate by ACME, and the others take it. The exit code is 0 only if every proxy that
/// uses ACME serves a new certificate.
/// </summary>
internal static class CertificatesRenewCommand
{
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(250);

    public static Command Create()
    {
        var newKey = new Option<bool>("--new-key") { Description = "Make a new key even with Acme:KeepKey, for example because the key was stolen." };
        return OperatorCommand.WithProxies(
            new Command("renew", "Order a new certificate by ACME now, and wait until all proxies serve it.") { newKey },
            (parsed, nodes, isJson, stop) => RunAsync(nodes, parsed.GetValue(newKey), isJson, stop), isChange: true);
    }

    private static async Task<int> RunAsync(ProxyNodes nodes, bool isNewKey, bool isJson, CancellationToken stop)
    {
        var answers = await nodes.AskAsync(null, (client, at, token) => client.CertificatesAsync(at, token), stop);
        if (answers.Count > 0 && answers.All(answer => answer.Value is { Acme: null }))
        {
            return await OperatorCommand.RefuseAsync("No proxy uses ACME. To renew a certificate in a file, replace the file.");
        }

        // The first proxy orders. That should be one without a problem, and with the newest certificate: the others then find its result in Consul.
        var results = new List<Result>();
        foreach (var (node, acme) in answers.Where(answer => answer.Value?.Acme is not null).Select(answer => (answer.Proxy.Node, Acme: answer.Value!.Acme!))
            .OrderBy(proxy => proxy.Acme.Problem is not null).ThenByDescending(proxy => proxy.Acme.Certificate?.NotBefore))
        {
            // Each further failure would count against the CA's rate limit.
            var failed = results.Find(result => result.Problem is not null && result.Names.SequenceEqual(acme.Names));
            var isSettled = results.Exists(result => result.Problem is null && result.Names.SequenceEqual(acme.Names));
            results.Add(failed is not null && !isSettled
                ? new Result(node, acme.Names, null, $"it was not asked, because {failed.Node} failed")
                : await RenewAsync(nodes, node, acme, isNewKey, stop));
        }

        var exit = await OperatorCommand.TellAsync(answers, () => isJson
            ? OperatorCommand.Json(new { proxies = results, unanswered = OperatorCommand.Unanswered(answers) })
            : string.Join('\n', results.Select(Text)));
        return results.Exists(result => result.Problem is not null) ? 1 : exit;
    }

    private static async Task<Result> RenewAsync(ProxyNodes nodes, string node, AdminAcme before, bool isNewKey, CancellationToken stop)
    {
        // Before its first certificate from the CA, a proxy would keep the key of an older one. Any text in place of the hash prevents that.
        var request = new AdminRenewal(before.Certificate?.Serial, isNewKey ? before.Certificate?.KeyHash ?? "none" : null);
        var answers = await nodes.AskAsync(node, RequestAsync, stop);
        if (answers is not [{ Value.Acme: { } after }])
        {
            return new Result(node, before.Names, null, $"it does not answer, so the result is not known: {(answers is [var only] ? only.Problem : "it has stopped")}");
        }

        var isNew = after.Certificate is { } now && now.Serial != request.Serial && now.KeyHash != request.KeyHash;
        return new Result(node, before.Names, isNew ? after.Certificate : null, after.RenewalProblem ?? (isNew ? null : "it was restarted meanwhile"));

        // The proxy limits the time of an order, so the wait ends.
        async Task<AdminAnswer<AdminCertificates>> RequestAsync(AdminClient client, Uri at, CancellationToken token)
        {
            var answer = await client.RenewAsync(at, request, token);
            while (answer.Value?.Acme is { IsRenewing: true })
            {
                await Task.Delay(Poll, token);
                answer = await client.CertificatesAsync(at, token);
            }

            return answer;
        }
    }

    private static string Text(Result result) => ControlCharacterEscaper.Escape(result.Certificate is { } own
        ? $"{result.Node} serves a new certificate for {string.Join(", ", own.Names)}, valid until {CertificatesCommand.Time(own.NotAfter)}"
            + (result.Problem is null ? "." : $", but: {result.Problem}.")
        : $"{result.Node} has no new certificate: {result.Problem}.");

    /// <param name="Certificate">The new certificate; null if the proxy has none.</param>
    private sealed record Result(string Node, IReadOnlyList<string> Names, AdminCertificate? Certificate, string? Problem);
}
