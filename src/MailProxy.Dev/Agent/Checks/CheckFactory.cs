namespace MailProxy.Dev.Agent.Checks;

/// <summary>Creates health checks from their definitions. The id and the first state of a check follow Consul's rules.</summary>
internal static class CheckFactory
{
    /// <summary>Returns the error that Consul sends for unknown fields or invalid durations; null if the definition is valid.</summary>
    /// <param name="inService">
    /// True if the check was sent as part of a service. Consul then expects other names for some fields, such as <c>CheckID</c> in place of <c>ID</c>.
    /// </param>
    public static string? DecodeProblem(CheckDefinition definition, bool inService)
    {
        string?[] durations = [definition.Ttl, definition.Interval, definition.Timeout, definition.DeregisterCriticalServiceAfter];
        var unknown = (inService, definition) switch
        {
            (true, { Id: not null }) => "ID",
            (true, { ServiceId: not null }) => "ServiceID",
            (false, { CheckId: not null }) => "CheckID",
            _ => null,
        };
        return unknown is not null ? $"json: unknown field \"{unknown}\""
            : durations.FirstOrDefault(d => d is not null && !GoDuration.TryParse(d, out _)) is { } duration ? $"time: invalid duration \"{duration}\""
            : null;
    }

    /// <summary>Returns the reason to refuse a definition; null if it is valid.</summary>
    public static string? Problem(CheckDefinition definition)
    {
        var kinds = new[] { definition.Ttl, definition.Tcp, definition.Http }.Count(k => k is { Length: > 0 });
        if (kinds != 1)
        {
            return "exactly one of TTL, TCP and HTTP is required";
        }

        if (definition.TlsSkipVerify)
        {
            return "the embedded agent does not support TLSSkipVerify";
        }

        if (definition.Ttl is { Length: > 0 })
        {
            return Ttl(definition) is null ? "TTL must be > 0" : null;
        }

        if (!GoDuration.TryParse(definition.Interval, out var interval) || interval <= TimeSpan.Zero)
        {
            return "Interval must be > 0 for Script, HTTP, or TCP checks";
        }

        return definition.Http is { Length: > 0 } && !(Uri.TryCreate(definition.Http, UriKind.Absolute, out var url) && url.Scheme is "http" or "https")
            ? "HTTP must be an http or https URL"
            : null;
    }

    /// <summary>Returns how long a TTL check can go without an update before it becomes critical. Returns null for other kinds of checks.</summary>
    public static TimeSpan? Ttl(CheckDefinition definition) =>
        GoDuration.TryParse(definition.Ttl, out var ttl) && ttl > TimeSpan.Zero ? ttl : null;

    /// <summary>Creates the checks of a service. Existing checks keep their state.</summary>
    public static IReadOnlyList<CheckRecord> ForService(
        ServiceTable catalog, AgentService service, IReadOnlyList<CheckDefinition> definitions, string node, DateTimeOffset now) =>
    [
        .. definitions.Select((definition, i) =>
        {
            var id = definition.CheckId is { Length: > 0 } given ? given : $"service:{service.Id}" + (definitions.Count > 1 ? $":{i + 1}" : "");
            var name = definition.Name is { Length: > 0 } named ? named : $"Service '{service.Service}' check";
            return Record(catalog, id, name, service, definition, node, now);
        }),
    ];

    /// <summary>Creates a check that was registered separately from its service. Returns null if the check names a service that does not exist.</summary>
    public static CheckRecord? Alone(ServiceTable catalog, CheckDefinition definition, string node, DateTimeOffset now)
    {
        var service = catalog.Services.GetValueOrDefault(definition.ServiceId ?? "");
        if (service is null && definition.ServiceId is { Length: > 0 })
        {
            return null;
        }

        var name = definition.Name ?? "";
        return Record(catalog, definition.Id is { Length: > 0 } given ? given : name, name, service, definition, node, now);
    }

    /// <summary>Creates the critical check that puts a service into maintenance mode.</summary>
    public static CheckRecord Maintenance(string id, AgentService service, string node, string reason)
    {
        var check = new HealthCheck
        {
            Node = node,
            CheckId = id,
            Name = "Service Maintenance Mode",
            Status = HealthStatus.Critical,
            Notes = reason,
            ServiceId = service.Id,
            ServiceName = service.Service,
            Type = "maintenance",
        };
        return new CheckRecord(check, new CheckDefinition(), null, null);
    }

    /// <summary>Returns a copy of the check with the result of its latest run or update.</summary>
    public static CheckRecord Judged(CheckRecord check, CheckUpdate update, DateTimeOffset now)
    {
        var output = update.Output ?? "";
        output = output.Length > CheckProbe.MaxOutput ? output[..CheckProbe.MaxOutput] : output;
        return check with
        {
            Check = check.Check with { Status = update.Status, Output = output },
            CriticalSince = update.Status == HealthStatus.Critical ? check.CriticalSince ?? now : null,
        };
    }

    private static CheckRecord Record(
        ServiceTable catalog, string id, string name, AgentService? service, CheckDefinition definition, string node, DateTimeOffset now)
    {
        var old = catalog.Checks.GetValueOrDefault(id);
        var status = old?.Check.Status ?? (definition.Status is { Length: > 0 } first ? first : HealthStatus.Critical);
        var ttl = Ttl(definition);
        var check = new HealthCheck
        {
            Node = node,
            CheckId = id,
            Name = name,
            Notes = definition.Notes ?? "",
            Status = status,
            Output = old?.Check.Output ?? "",
            ServiceId = service?.Id ?? "",
            ServiceName = service?.Service ?? "",
            Type = ttl is not null ? "ttl" : definition.Http is { Length: > 0 } ? "http" : "tcp",
        };
        var deadline = ttl is null ? null : old is null ? now + ttl : old.Deadline;
        return new CheckRecord(check, definition, deadline, status == HealthStatus.Critical ? old?.CriticalSince ?? now : null);
    }
}
