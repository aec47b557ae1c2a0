using MailProxy.Certificates;

namespace MailProxy.Operations.Proxies;

/// <summary><c>mailproxy certificates</c> and <c>certificates renew</c>.</summary>
internal static class CertificateOperations
{
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(250);

    public static async Task<CertificatesAnswer> ListAsync(OperationCall call, CertificatesRequest _)
    {
        var answers = await call.Cluster.Proxies.AskSomeAsync(null, ProxyRequests.Certificates.AskAsync, call.Stop);
        var proxies = answers.Values();
        var customers = proxies.Any(proxy => proxy.Customers is not null) ? CustomerLine.Of(proxies) : null;

        // Each name is listed once, and not for each proxy.
        return new([.. proxies.Select(proxy => proxy with { Customers = proxy.Customers is { } own ? own with { Names = [] } : null })], answers.Unanswered())
        {
            Customers = customers,
        };
    }

    /// <summary>Makes one proxy order a new certificate by ACME, and the others take it.</summary>
    public static async Task<RenewAnswer> RenewAsync(OperationCall call, RenewRequest request)
    {
        var nodes = call.Cluster.Proxies;
        var answers = await nodes.AskSomeAsync(null, ProxyRequests.Certificates.AskAsync, call.Stop);
        if (answers.All(answer => answer.Value is { Acme: null }))
        {
            throw new OperationException("No proxy uses ACME. To renew a certificate in a file, replace the file.");
        }

        // The first proxy orders. That should be one without a problem, and with the newest certificate: the others then find its result in Consul.
        var results = new List<Renewal>();
        foreach (var (node, acme) in answers.Where(answer => answer.Value?.Acme is not null).Select(answer => (answer.Proxy.Node, Acme: answer.Value!.Acme!))
            .OrderBy(proxy => proxy.Acme.Problem is not null).ThenByDescending(proxy => proxy.Acme.Certificate?.NotBefore))
        {
            // Each further failure would count against the CA's rate limit.
            var failed = results.Find(result => result.Problem is not null && result.Names.SequenceEqual(acme.Names));
            var isSettled = results.Exists(result => result.Problem is null && result.Names.SequenceEqual(acme.Names));
            results.Add(failed is not null && !isSettled
                ? new Renewal(node, acme.Names, null, $"it was not asked, because {failed.Node} failed")
                : await RenewAsync(nodes, node, acme, request.NewKey, call.Stop));
        }

        return new(results, answers.Unanswered());
    }

    private static async Task<Renewal> RenewAsync(ProxyNodes nodes, string node, AdminAcme before, bool isNewKey, CancellationToken stop)
    {
        // Before its first certificate from the CA, a proxy would keep the key of an older one. Any text in place of the hash prevents that.
        var request = new AdminRenewal(before.Certificate?.Serial, isNewKey ? before.Certificate?.KeyHash ?? "none" : null);
        var answers = await nodes.AskAsync(node, RequestAsync, stop);
        if (answers is not [{ Value.Acme: { } after }])
        {
            return new Renewal(node, before.Names, null, $"it does not answer, so the result is not known: {(answers is [var only] ? only.Problem : "it has stopped")}");
        }

        var isNew = after.Certificate is { } now && now.Serial != request.Serial && now.KeyHash != request.KeyHash;
        return new Renewal(node, before.Names, isNew ? after.Certificate : null, after.RenewalProblem ?? (isNew ? null : "it was restarted meanwhile"));

        // The proxy limits the time of an order, so the wait ends.
        async Task<AdminAnswer<AdminCertificates>> RequestAsync(AdminClient client, Uri at, CancellationToken token)
        {
            var answer = await ProxyRequests.Renew.SendAsync(client, at, new(request.Serial, request.KeyHash), token);
            while (answer.Value?.Acme is { IsRenewing: true })
            {
                await Task.Delay(Poll, nodes.Time, token);
                answer = await ProxyRequests.Certificates.AskAsync(client, at, token);
            }

            return answer;
        }
    }
}
