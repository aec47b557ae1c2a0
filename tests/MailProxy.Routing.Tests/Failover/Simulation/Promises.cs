using MailProxy.Routing.Catalog;
using MailProxy.Routing.Failover.Places;
using MailProxy.Routing.Rules;
using static MailProxy.Routing.Tests.Failover.Simulation.ServerFault;

namespace MailProxy.Routing.Tests.Failover.Simulation;

/// <summary>Compares what the proxies do with the truth about a <see cref="Night"/>. docs/rules-failover.md has the promises.</summary>
internal sealed class Promises(Night night)
{
    // A decision needs a moment to arrive. What a server does meanwhile cannot stop it.
    private const double InFlight = 5;

    // A hung mount shows after 20 s, counts after the delay, and its sessions get 11 s.
    private const double ReplacedWithin = 100;

    private readonly Dictionary<SimulatedProxy, long> _epochs = [];
    private TimeSpan _disturbedUntil = TimeSpan.FromDays(-1);

    /// <summary>The first promise that was broken, or null.</summary>
    public string? Broken { get; private set; }

    public int Fences { get; private set; }

    /// <summary>The servers that were to lose their users because of a fault, with the moments.</summary>
    public List<(string Server, TimeSpan At)> Failovers { get; } = [];

    private double Delay => (night.FailoverDelay ?? TimeSpan.FromSeconds(15)).TotalSeconds;

    // A starved proxy acts on what it saw some seconds ago.
    private double Lag => night.Loop.SecondsSince(_disturbedUntil) < 30 ? 45 : InFlight;

    public void ProxiesAreDisturbed(double seconds)
    {
        var until = night.Loop.Now + TimeSpan.FromSeconds(seconds);
        _disturbedUntil = until > _disturbedUntil ? until : _disturbedUntil;
    }

    public void CheckFence(SimulatedServer server)
    {
        Fences++;
        var hasEnded = server.SecondsWith(Lag + InFlight, Killed, PoweredOff) > 0;
        bool IsRecent(TimeSpan at) => night.Loop.SecondsSince(at) >= InFlight && night.Loop.SecondsSince(at) < Math.Min(10, Delay);
        var works = server.Completions.Exists(work => !work.Proxy.IsCutFromConsul && IsRecent(work.At));
        Require(hasEnded || !works || night.EntryOf(server).IsDrained, $"1: {server.Name} is fenced while it completes work");
    }

    public void CheckChange(PlaceTable? before, PlaceTable table)
    {
        foreach (var server in night.Servers.Where(server => before is not null && before.IndexOf(server.Name) != PlaceTable.None))
        {
            if (!before!.Servers[before.IndexOf(server.Name)].IsOut && night.EntryOf(server) is { State: ServerState.Leaving, IsDrained: false })
            {
                Failovers.Add((server.Name, night.Loop.Now));
                Require(HasReasonToLeave(server), $"1: {server.Name} loses its users, although it is at worst slow");
                var targets = Enumerable.Range(0, table.Count).Where(place => table.OwnerOf(place) == table.IndexOf(server.Name))
                    .Select(table.NextOf).Distinct().Select(index => night.Servers.Single(one => one.Name == table.Servers[index].Name)).ToList();
                Require(targets.Count == 0 || targets.Exists(target => IsBetter(target, server)), $"3: the users of {server.Name} go to no better server");
            }
        }
    }

    public void CheckWork(SimulatedServer server, string user)
    {
        // A server that runs ends a closed session by itself. One that hangs does that only when it wakes up.
        bool Holds(SimulatedServer other) =>
            other.Sessions.Any(session => session.User == user && (!session.IsClosed || other.Fault is Frozen or MountHangs && session.AwaitsServer));
        var isGuarded = !night.HasStandby && !night.FailsOverWithoutFence;
        Require(!isGuarded || !night.Servers.Exists(other => other != server && Holds(other)), $"one server: {user} is on two servers");
    }

    public void CheckState()
    {
        foreach (var proxy in night.Proxies)
        {
            Require(proxy.Epoch >= _epochs.GetValueOrDefault(proxy), $"the table of {proxy.Name} has gone back");
            _epochs[proxy] = proxy.Epoch;
        }

        foreach (var server in night.Servers.Where(server => server.Fault is not (Frozen or MountHangs)))
        {
            server.Sessions.RemoveWhere(session => session.IsClosed);
        }

        if (night.Loop.SecondsSince(_disturbedUntil) >= ReplacedWithin)
        {
            night.Servers.ForEach(CheckReplaced);
        }
    }

    /// <summary>Call this a while after the last fault has ended.</summary>
    public void CheckMorning()
    {
        foreach (var proxy in night.Proxies)
        {
            Require(night.Users.All(user => proxy.Route(user).Outcome == RouteOutcome.Routed), $"2: {proxy.Name} still holds users");
            Require(!proxy.Places.Stopped.Any(), $"4: {proxy.Name} calls an operator, although all users are served");
            Require(proxy.Epoch == night.Table!.Epoch, $"{proxy.Name} has another table than the newest");
        }
    }

    private void CheckReplaced(SimulatedServer server)
    {
        // A server at which nobody has asked is not stuck.
        var isDead = server.Fault is Killed or PoweredOff || (server.Fault == MountHangs && night.IsBusy);
        if (!isDead || server.FaultLasts < ReplacedWithin || !night.HasUsers(server))
        {
            return;
        }

        var calls = night.Proxies.Select(proxy => proxy.Places.Stopped.FirstOrDefault(stopped => stopped.Server == server.Name)).ToList();
        var others = night.Servers.Where(other => other != server).ToList();
        if (!others.TrueForAll(other => other.SecondsWith(1e4, None) >= night.Loop.Now.TotalSeconds - 0.01) || night.StaleSince is not null)
        {
            return;
        }

        var needsOperator = !night.HasStandby && !night.HasFence && !night.FailsOverWithoutFence && server.Fault != Killed;
        var isExcused = needsOperator || others.Exists(other => night.EntryOf(other) is { IsOut: true } or { IsBehind: true } or { FailedAt: not null });
        Require(isExcused, $"2: {server.Name} is {server.Fault}, and keeps its users");
        Require(calls.TrueForAll(call => call?.Why.Contains("mailproxy servers", StringComparison.Ordinal) == true), "4: no command is printed");
    }

    private bool HasReasonToLeave(SimulatedServer server)
    {
        var within = Delay + Lag + 25;
        var isCutOff = night.Proxies.TrueForAll(proxy => proxy.CutFrom.Contains(server))
            || (Lag > InFlight && night.Story.Contains($" is cut from {server.Name}", StringComparison.Ordinal));
        var broken = server.Broken != StoreService.Pop3 || !night.IsBusy ? new[] { FailsService, ClosesService } : [];
        var failing = server.SecondsWith(within, [Frozen, MountHangs, Killed, PoweredOff, .. broken]);
        var mayLeaveAtOnce = !night.HasStandby && night.FailoverDelay is null && server.SecondsWith(Lag + InFlight, Killed) > 0;
        var hasNoMount = !night.HasStandby && server.SecondsWith(Lag + InFlight, MountHangs) > 0;

        // The simulated limits are so low that the sessions of one proxy without Consul hide that a server is full.
        var isFullUnseen = server.Fault == Full && night.Proxies.Exists(proxy => proxy.IsCutFromConsul);
        return isFullUnseen || isCutOff || mayLeaveAtOnce || hasNoMount || failing >= Delay - 2;
    }

    private bool IsBetter(SimulatedServer target, SimulatedServer own)
    {
        if (night.HasStandby && night.HasCatchUp && night.StaleSince is { } stale && (own.FaultSince - stale).TotalSeconds >= 90)
        {
            return false;
        }

        // On shared storage, nothing is worse than a server that is dead.
        var isAsBad = target.Fault is Frozen or MountHangs or Killed or PoweredOff
            || (target.Fault is FailsService or ClosesService && own.Fault == target.Fault && own.Broken == target.Broken);
        return !isAsBad || target.FaultLasts < Delay + Lag - InFlight || (!night.HasStandby && own.SecondsWith(Lag + InFlight, Killed, PoweredOff, Frozen) > 0);
    }

    private void Require(bool isKept, string promise)
    {
        if (!isKept && Broken is null)
        {
            Broken = promise;
            night.Tell($"BROKEN: {promise}");
        }
    }
}
