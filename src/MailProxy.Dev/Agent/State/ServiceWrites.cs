namespace MailProxy.Dev.Agent.State;

internal static class ServiceWrites
{
    /// <summary>
    /// Registers or replaces a service. A check that is registered again keeps its state. The service's other checks are removed if
    /// <paramref name="replaceChecks"/> is true.
    /// </summary>
    public static ClusterState Register(ClusterState state, AgentService service, IReadOnlyList<CheckRecord> checks, bool replaceChecks)
    {
        var catalog = state.Catalog;
        var next = state;
        var old = catalog.Services.GetValueOrDefault(service.Id);
        if (old is not null && old.Service != service.Service)
        {
            next = TouchService(next, old.Service);
        }

        if (old is null || !Same(old, service))
        {
            var created = old?.CreateIndex ?? state.NextIndex;
            var written = service with { CreateIndex = created, ModifyIndex = state.NextIndex };
            next = next with { Catalog = next.Catalog with { Services = catalog.Services.SetItem(service.Id, written) } };
            next = TouchService(next, service.Service);
        }

        var kept = checks.Select(c => c.Check.CheckId).ToHashSet();
        if (replaceChecks)
        {
            var gone = catalog.Checks.Values.Where(c => c.Check.ServiceId == service.Id && !kept.Contains(c.Check.CheckId)).Select(c => c.Check.CheckId);
            next = gone.Aggregate(next, RemoveCheck);
        }

        return checks.Aggregate(next, SetCheck);
    }

    public static ClusterState Deregister(ClusterState state, string serviceId)
    {
        if (!state.Catalog.Services.TryGetValue(serviceId, out var service))
        {
            return state;
        }

        var checks = state.Catalog.Checks.RemoveRange(state.Catalog.Checks.Where(c => c.Value.Check.ServiceId == serviceId).Select(c => c.Key));
        var catalog = state.Catalog with { Services = state.Catalog.Services.Remove(serviceId), Checks = checks };
        return TouchService(state with { Catalog = catalog }, service.Service);
    }

    /// <summary>Registers a service on another node, or replaces it. Existing checks are kept, even if the new registration does not list them.</summary>
    public static ClusterState RegisterElsewhere(ClusterState state, ServiceHealth instance)
    {
        var key = KeyOf(instance.Node.Node, instance.Service.Id);
        var old = state.Catalog.Elsewhere.GetValueOrDefault(key);
        var written = instance with
        {
            Node = instance.Node with { CreateIndex = old?.Node.CreateIndex ?? state.NextIndex, ModifyIndex = state.NextIndex },
            Service = instance.Service with { CreateIndex = old?.Service.CreateIndex ?? state.NextIndex, ModifyIndex = state.NextIndex },
            Checks = [.. (old?.Checks ?? []).ExceptBy(instance.Checks.Select(check => check.CheckId), check => check.CheckId), .. instance.Checks],
        };
        return TouchService(
            state with { Catalog = state.Catalog with { Elsewhere = state.Catalog.Elsewhere.SetItem(key, written) } }, instance.Service.Service);
    }

    public static ClusterState RemoveCheckElsewhere(ClusterState state, string node, string checkId) => state.Catalog.Elsewhere.Values
        .Where(instance => instance.Node.Node == node && instance.Checks.Any(check => check.CheckId == checkId)).ToList()
        .Aggregate(state, (next, instance) => TouchService(
            next with
            {
                Catalog = next.Catalog with
                {
                    Elsewhere = next.Catalog.Elsewhere.SetItem(
                        KeyOf(node, instance.Service.Id), instance with { Checks = [.. instance.Checks.Where(check => check.CheckId != checkId)] }),
                },
            },
            instance.Service.Service));

    /// <param name="serviceId">The service to remove; empty for all services of the node.</param>
    public static ClusterState DeregisterElsewhere(ClusterState state, string node, string serviceId)
    {
        var gone = state.Catalog.Elsewhere.Where(entry => entry.Value.Node.Node == node && (serviceId.Length == 0 || entry.Value.Service.Id == serviceId))
            .ToList();
        var next = state with { Catalog = state.Catalog with { Elsewhere = state.Catalog.Elsewhere.RemoveRange(gone.Select(entry => entry.Key)) } };
        return gone.Select(entry => entry.Value.Service.Service).Distinct().Aggregate(next, TouchService);
    }

    public static ClusterState RemoveCheck(ClusterState state, string checkId) =>
        state.Catalog.Checks.TryGetValue(checkId, out var check)
            ? TouchJudged(state with { Catalog = state.Catalog with { Checks = state.Catalog.Checks.Remove(checkId) } }, check.Check)
            : state;

    /// <summary>Adds or replaces a check. Consul's index rises only if clients can see a difference in the check.</summary>
    public static ClusterState SetCheck(ClusterState state, CheckRecord check)
    {
        var old = state.Catalog.Checks.GetValueOrDefault(check.Check.CheckId);
        var same = old is not null && old.Check with { CreateIndex = 0, ModifyIndex = 0 } == check.Check with { CreateIndex = 0, ModifyIndex = 0 };
        var indexed = same
            ? old!.Check
            : check.Check with { CreateIndex = old?.Check.CreateIndex ?? state.NextIndex, ModifyIndex = state.NextIndex };
        var next = state with { Catalog = state.Catalog with { Checks = state.Catalog.Checks.SetItem(indexed.CheckId, check with { Check = indexed }) } };
        return same ? next : TouchJudged(next, indexed);
    }

    private static string KeyOf(string node, string serviceId) => $"{node}\0{serviceId}";

    private static bool Same(AgentService left, AgentService right) =>
        left.Service == right.Service && left.Address == right.Address && left.Port == right.Port
        && (left.Tags ?? []).SequenceEqual(right.Tags ?? [])
        && (left.Meta ?? new Dictionary<string, string>()).OrderBy(m => m.Key, StringComparer.Ordinal)
            .SequenceEqual((right.Meta ?? new Dictionary<string, string>()).OrderBy(m => m.Key, StringComparer.Ordinal));

    // A check without a service belongs to the node, so it changes the health of all the node's services.
    private static ClusterState TouchJudged(ClusterState state, HealthCheck check)
    {
        if (check.ServiceId.Length != 0)
        {
            return TouchService(state, check.ServiceName);
        }

        var touched = state with { Catalog = state.Catalog with { LastIndex = state.NextIndex } };
        return state.Catalog.Services.Values.Select(s => s.Service).Distinct().Aggregate(touched, TouchService);
    }

    private static ClusterState TouchService(ClusterState state, string service) => (state with
    {
        Catalog = state.Catalog with { Indexes = state.Catalog.Indexes.SetItem(service, state.NextIndex), LastIndex = state.NextIndex },
    }).Touch(new Topic(TopicKind.Service, service));
}

/// <param name="Deadline">The time at which a TTL check becomes critical if it gets no update. Null if the check is critical already, or has no TTL.</param>
internal sealed record CheckRecord(HealthCheck Check, CheckDefinition Definition, DateTimeOffset? Deadline, DateTimeOffset? CriticalSince);
