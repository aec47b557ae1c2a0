namespace MailProxy.Routing.Failover.Evidence;

/// <summary>Decides a server's condition from the evidence of all proxies. It only reads. docs/rules-failover.md has these rules as a table.</summary>
internal sealed class ServerJudge(ServerObserver own, ClusterEvidence all, FailoverDelays delays, int severalUsers, TimeProvider time)
{
    /// <summary>Returns null if the server keeps its users.</summary>
    public ServerVerdict? Judge(ServerSituation situation) => Silent() ?? Unreachable() ?? WithoutMount(situation) ?? Stuck() ?? Impaired();

    /// <summary>For a server whose ports refuse this proxy. Returns null unless they do the same to the other proxies.</summary>
    /// <param name="others">The sightings of the other running proxies. Null for one that has not written any.</param>
    public ServerVerdict? Refusing(IReadOnlyCollection<ServerSighting?> others)
    {
        var refusedFor = time.GetElapsedTime(Math.Max(own.HeardAt, all.Began));
        if (!own.IsRefused || refusedFor < delays.Refusal)
        {
            return null;
        }

        var hasWaited = refusedFor >= FailoverDelays.OthersAnswer;
        var doAllAgree = others.All(other => other is null ? hasWaited : other.IsRefused);
        var isQuiet = HasPassed(all.HeardAt, delays.Refusal) && HasPassed(all.HeardAt, FailoverDelays.TwoRounds);
        if (all.OpenSessions == 0 && (doAllAgree || isQuiet))
        {
            return new(ServerCondition.Refusing, ProblemOf(own.Ports[0]));
        }

        // The processes of the sessions have outlived the one that listens, and can still write.
        return isQuiet ? Closed(ServerCondition.Stuck, own.Ports[0]) : null;
    }

    /// <summary>For a server that has lost its users. It stays out until its ports greet this proxy.</summary>
    public ServerVerdict? StillOut()
    {
        if (own.Ports.All(port => !port.Probe.Works || port.TurnsAway))
        {
            return new(own.IsRefused ? ServerCondition.Refusing : ServerCondition.Silent, ProblemOf(own.Ports[0]));
        }

        var closed = own.Ports.FirstOrDefault(port => WitnessServices.IsVital(port.Service) && !port.Probe.Works);
        return closed is null ? null : Closed(ServerCondition.Impaired, closed);
    }

    private ServerVerdict? Silent() => HasPassed(all.HeardAt, delays.Silence) && !own.Sessions.IsAsking && !own.IsRefused
        ? new(ServerCondition.Silent, $"no greeting, and no other answer to any proxy, for {delays.Silence.TotalSeconds:0.#} s")
        : null;

    private ServerVerdict? Unreachable() => own.IsCutOff && HasPassed(own.HeardAt, delays.Work) && !HasPassed(all.HeardAt, delays.Work / 2)
        ? new(ServerCondition.Unreachable, ProblemOf(own.Ports[0]))
        : null;

    // Without its mount, Dovecot still accepts logins, and answers commands that need no mailbox.
    private ServerVerdict? WithoutMount(ServerSituation situation)
    {
        // Which check is that of the mount is not known. So a standby, which may lag, gets the users only if they are not served.
        var hasStored = all.Services.Any(service => service.Name.TakesMail() && !HasPassed(service.ServedAt, delays.Work));
        var isProven = situation.Role == ServerRole.Sharing || (all.Hanging.Count > 0 && !hasStored);
        return situation.HasCriticalMount && isProven && all.HeardAt > all.Began
            ? new(ServerCondition.Stuck, situation.Server.Detail, new(own.Ports[0].Service, Greets: false))
            : null;
    }

    private ServerVerdict? Stuck()
    {
        if (!HasPassed(all.CompletedAt, delays.Work) || HasPassed(all.HeardAt, delays.Silence))
        {
            return null;
        }

        if (all.Services.FirstOrDefault(IsVitalAndClosed) is { } closed)
        {
            return Closed(ServerCondition.Stuck, closed.Port);
        }

        var failing = all.Services.Where(service => service.HasFailedFor(delays.Work) && service.Users.Count > 0).ToList();
        if (all.Hanging.Union(failing.SelectMany(service => service.Users)).Count() < severalUsers)
        {
            return null;
        }

        var first = failing.FirstOrDefault() ?? all.Services[0];
        var why = $"it has completed nothing for {delays.Work.TotalSeconds:0.#} s, although several users have asked{ReasonOf(first)}";
        return new(ServerCondition.Stuck, why, new(first.Name, Greets: true));
    }

    private ServerVerdict? Impaired()
    {
        if (HasPassed(all.HeardAt, delays.Silence))
        {
            return null;
        }

        if (all.Services.FirstOrDefault(IsVitalAndClosed) is { } closed)
        {
            return Closed(ServerCondition.Impaired, closed.Port);
        }

        if (all.Services.FirstOrDefault(IsVitalAndBroken) is not { } broken)
        {
            return null;
        }

        var why = $"{StoreHealthMonitor.NameOf(broken.Name)} fails for {severalUsers} users in a row{ReasonOf(broken)}";
        return new(ServerCondition.Impaired, why, new(broken.Name, Greets: true));
    }

    private bool IsVitalAndClosed(ServiceEvidence service) => WitnessServices.IsVital(service.Name) && service.IsClosedFor(delays.Work);

    private bool IsVitalAndBroken(ServiceEvidence service)
    {
        if (!WitnessServices.IsVital(service.Name) || service.Users.Count < severalUsers)
        {
            return false;
        }

        if (service.TimedOutAt is not { } slow || HasPassed(slow, delays.Work))
        {
            return service.HasFailedFor(delays.Work);
        }

        // Logins that hang may only be slow, until none has succeeded for longer than any client waits. Deliveries that hang could not leave in order.
        return !service.Name.TakesMail() && service.HasFailedFor(2 * delays.Work);
    }

    private bool HasPassed(long since, TimeSpan span) => time.GetElapsedTime(since) >= span;

    private static ServerVerdict Closed(ServerCondition condition, WatchedPort port) => new(condition, ProblemOf(port), new(port.Service, Greets: false));

    private static string ProblemOf(WatchedPort port) => $"{StoreHealthMonitor.NameOf(port.Service)}: {port.Probe.Problem?.Text ?? "no greeting"}";

    private static string ReasonOf(ServiceEvidence service) => service.Port.Endpoint.Work.Reason is { } reason ? $": {reason}" : "";
}

/// <param name="Fault">Null unless the server is alive.</param>
internal sealed record ServerVerdict(ServerCondition Condition, string Why, ServiceFault? Fault = null);
