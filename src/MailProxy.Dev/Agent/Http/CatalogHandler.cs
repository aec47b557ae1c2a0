namespace MailProxy.Dev.Agent.Http;

/// <summary>Lists services and nodes. Also registers services that run on other nodes, for example on the servers of a mail store.</summary>
internal sealed class CatalogHandler(AgentState state, NodeInfo node) : IAgentEndpoint
{
    public string Path => "/v1/catalog/";

    public Task<AgentReply> AnswerAsync(AgentRequest request) => request.Rest switch
    {
        "register" when request.IsPut => RegisterAsync(request),
        "deregister" when request.IsPut => DeregisterAsync(request),
        "register" or "deregister" => Task.FromResult(AgentReply.MethodNotAllowed(request.Method)),
        _ when !request.IsGet => Task.FromResult(AgentReply.MethodNotAllowed(request.Method)),
        "services" => ServicesAsync(request),
        "nodes" => Task.FromResult(AgentReply.Json(
            [node, .. state.Current.Catalog.Elsewhere.Values.Select(instance => instance.Node).DistinctBy(other => other.Node)],
            ConsulJson.Default.ListNodeInfo, Math.Max(1, state.Current.Catalog.LastIndex))),
        "datacenters" => Task.FromResult(AgentReply.Json([node.Datacenter], ConsulJson.Default.ListString)),
        _ => Task.FromResult(AgentReply.NotFound()),
    };

    private async Task<AgentReply> RegisterAsync(AgentRequest request)
    {
        var (body, error) = await request.JsonAsync(AgentJson.Default.CatalogBody, mayBeEmpty: false);
        if (body is null)
        {
            return error!;
        }

        if (ProblemOf(body) is { } problem)
        {
            return AgentReply.Failure(problem);
        }

        if (body.Node == node.Node || body.Service is not { Service.Length: > 0 } service)
        {
            return AgentReply.Failure("the embedded agent takes services of other nodes only: use /v1/agent/service/register for its own");
        }

        if (!request.Token.MayWrite("node", body.Node))
        {
            return AgentReply.Denied(request.Token, "node", "write", body.Node);
        }

        if (!request.Token.MayWrite("service", service.Service))
        {
            return AgentReply.Denied(request.Token, "service", "write", service.Service);
        }

        service = service.Id.Length == 0 ? service with { Id = service.Service } : service;
        var checks = (body.Check is { } one ? body.Checks.Prepend(one) : body.Checks).Select(check => check with
        {
            Node = body.Node,
            CheckId = check.CheckId.Length == 0 ? check.Name : check.CheckId,
            Status = check.Status.Length == 0 ? HealthStatus.Critical : check.Status,
            ServiceName = check.ServiceId.Length == 0 ? "" : service.Service,
        });
        var place = new NodeInfo { Node = body.Node, Address = body.Address, Datacenter = node.Datacenter };
        var isTaken = state.Change(s => s.Catalog.Elsewhere.Count >= ClusterState.MaxRegistrations
            ? (s, false) : (ServiceWrites.RegisterElsewhere(s, new ServiceHealth { Node = place, Service = service, Checks = [.. checks] }), true));
        await state.PersistAsync(request.Gone);
        return isTaken ? AgentReply.Truth(true)
            : AgentReply.Failure($"the embedded agent supports at most {ClusterState.MaxRegistrations} services");
    }

    private async Task<AgentReply> DeregisterAsync(AgentRequest request)
    {
        var (body, error) = await request.JsonAsync(AgentJson.Default.CatalogBody, mayBeEmpty: false);
        if (body is null)
        {
            return error!;
        }

        if (body.Node.Length == 0)
        {
            return AgentReply.Failure("Must provide node");
        }

        if (!request.Token.MayWrite("node", body.Node))
        {
            return AgentReply.Denied(request.Token, "node", "write", body.Node);
        }

        state.Change(s => (body.ServiceId.Length == 0 && body.CheckId.Length > 0
            ? ServiceWrites.RemoveCheckElsewhere(s, body.Node, body.CheckId) : ServiceWrites.DeregisterElsewhere(s, body.Node, body.ServiceId), true));
        await state.PersistAsync(request.Gone);
        return AgentReply.Truth(true);
    }

    private static string? ProblemOf(CatalogBody body)
    {
        var checks = body.Check is { } one ? body.Checks.Prepend(one) : body.Checks;
        var serviceId = body.Service is { Id.Length: 0 } named ? named.Service : body.Service?.Id;
        return body.Node.Length == 0 ? "Must provide node"
            : body.Address.Length == 0 ? "Must provide address if SkipNodeUpdate is not set"
            : body.Service is { Id.Length: > 0, Service.Length: 0 } ? "Must provide service name (Service.Service) when service ID is provided"
            : checks.FirstOrDefault(check => check.ServiceId.Length > 0 && check.ServiceId != serviceId) is { } lost
                ? $"Unknown service ID '{lost.ServiceId}' for check ID '{(lost.CheckId.Length == 0 ? lost.Name : lost.CheckId)}'"
            : null;
    }

    private async Task<AgentReply> ServicesAsync(AgentRequest request)
    {
        if (request.Blocking(out var blocking) is { } error)
        {
            return error;
        }

        var (services, index) = await state.ReadAsync(
            s => (Names(s.Catalog), Math.Max(1, s.Catalog.LastIndex)), t => t.Kind == TopicKind.Service, blocking, request.Gone);
        var shown = services.Where(s => request.Token.MayRead("service", s.Key)).ToDictionary();
        return AgentReply.Json(shown, ConsulJson.Default.DictionaryStringIReadOnlyListString, index) with { IsFiltered = shown.Count != services.Count };
    }

    private static Dictionary<string, IReadOnlyList<string>> Names(ServiceTable catalog) => catalog.Services.Values
        .Concat(catalog.Elsewhere.Values.Select(instance => instance.Service))
        .GroupBy(s => s.Service)
        .ToDictionary(g => g.Key, g => (IReadOnlyList<string>)[.. g.SelectMany(s => s.Tags ?? []).Distinct()]);
}
