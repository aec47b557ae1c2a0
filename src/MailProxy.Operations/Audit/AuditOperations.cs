using MailProxy.Operations.Mail;

namespace MailProxy.Operations.Audit;

/// <summary><c>mailproxy audit</c>, and the audit lines of commands in a terminal.</summary>
internal static class AuditOperations
{
    public static async Task<AuditAnswer> ReadAsync(OperationCall call, AuditRequest request)
    {
        var stopped = StoppedProxies.ListAsync(call);
        var answers = await call.Cluster.Proxies.AskSomeAsync(null, ProxyRequests.Audit.With(new($"{request.Limit}")), call.Stop);
        var newest = AuditLine.Newest(answers.Values().SelectMany(lines => lines).OrderBy(line => line.Time), request.Limit);
        var lines = newest.Where(line => line.Gap is null).Select(line => call.IsReader ? line.ForReader() : line).ToList();
        DateTimeOffset? since = lines.Count == request.Limit ? lines[0].Time : null;
        return new(lines, [.. answers.Unanswered(), .. (await stopped).RunningAfter(since)])
        {
            Gaps = [.. newest.Where(line => line.Gap is not null).Select(line => NodeGap.Of(line.Node, line.Gap!))],
        };
    }

    /// <summary>
    /// Gives a line to the proxy of the configuration, or else to another. Returns why none has taken it. Returns null
    /// if one has, or if no proxy has an admin API, and so none keeps an audit.
    /// </summary>
    public static async Task<string?> SendAsync(ClusterView cluster, AuditEntry entry)
    {
        try
        {
            var (own, ask) = (cluster.Settings.Own, ProxyRequests.AddAudit.With(entry));
            string? problem = null;
            if (own.Admin is not null)
            {
                problem = (await cluster.Proxies.AskEachAsync([own], ask, CancellationToken.None))[0].Problem;
                if (problem is null)
                {
                    return null;
                }
            }

            var others = cluster.Proxies.Consul is { } consul ? await consul.Proxies.ListAsync(CancellationToken.None) : [];
            foreach (var proxy in others.Where(proxy => proxy is { Admin: not null, HasLostConsul: false } && proxy.Node != own.Node).Take(2))
            {
                problem = (await cluster.Proxies.AskEachAsync([proxy], ask, CancellationToken.None))[0].Problem;
                if (problem is null)
                {
                    return null;
                }
            }

            return problem;
        }
        catch (Exception exception) when (exception is ConsulException or CertificateFileException)
        {
            return cluster.Settings.Own.Admin is null ? null : exception.Message;
        }
    }
}
