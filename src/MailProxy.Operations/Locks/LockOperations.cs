using MailProxy.Operations.Diagnostics;
using MailProxy.Routing.Rules;

namespace MailProxy.Operations.Locks;

/// <summary><c>mailproxy locks</c>, and the commands that lock and unlock a user or a domain.</summary>
internal static class LockOperations
{
    private const int LongestOperator = 100;

    // A lock is urgent, and must work while the directory is down. But on a busy machine, a command needs seconds to open it.
    private static readonly TimeSpan DirectoryPatience = TimeSpan.FromSeconds(8);

    public static async Task<LockAnswer> SetUserAsync(OperationCall call, UserLockRequest request)
    {
        var typed = request.User.Trim().ToLowerInvariant();
        var notes = request is LockUserRequest ? call.Notes : TextWriter.Null;
        var (name, isUnknown) = await AskDirectoryAsync(call, typed, (directory, limit) => FindUserAsync(directory, typed, notes, limit));
        var note = request is LockUserRequest locking ? NoteOf(call, locking.Reason) : null;
        if (note is not null && isUnknown && !name.Contains('@', StringComparison.Ordinal))
        {
            throw new OperationException(
                $"The directory does not know {name}. Nothing was locked, because that would lock {name}@ in each domain. "
                + "Give the whole address. To end the sessions of a deleted user, run 'mailproxy sessions kick'.");
        }

        // An alias that was locked while the directory was down has a lock of its own.
        if (note is null && name != typed && await SetAsync(call, typed, note: null) is { IsChanged: true } ofAlias)
        {
            return ofAlias;
        }

        return await SetAsync(call, name, note) with { IsUnknown = isUnknown };
    }

    public static async Task<LockAnswer> SetDomainAsync(OperationCall call, DomainLockRequest request)
    {
        var typed = LockNames.OfDomain(request.Domain.Trim().TrimEnd('.').ToLowerInvariant());
        var (name, isUnknown) = await AskDirectoryAsync(call, typed, (directory, limit) => FindDomainAsync(directory, typed, limit));
        var note = request is LockDomainRequest locking ? NoteOf(call, locking.Reason) : null;
        return await SetAsync(call, name, note) with { IsUnknown = isUnknown };
    }

    public static async Task<LocksAnswer> ListAsync(OperationCall call, LocksRequest _)
    {
        var answers = await call.Cluster.Proxies.AskAsync(null, ProxyRequests.Locks.AskAsync, call.Stop);
        var places = answers.Where(answer => answer.Value is not null)
            .Select(answer => (Name: answer.Proxy.Node, Locks: InAscii(answer.Value!))).ToList();
        try
        {
            if (call.Cluster.Proxies.Consul is { } consul)
            {
                places.Insert(0, ("Consul", InAscii(await consul.LocksAsync(call.Stop))));
            }
        }
        catch (ConsulException exception) when (places.Count > 0)
        {
            await call.Notes.WriteLineAsync($"These are only the proxies' locks: {exception.Message}");
        }

        var lines = places.SelectMany(place => place.Locks).DistinctBy(one => one.Key).OrderBy(one => one.Key, StringComparer.Ordinal).Select(
            one => new LockLine(one.Key, one.Value, [.. places.Where(place => !place.Locks.ContainsKey(one.Key)).Select(place => place.Name)]));
        return new([.. lines], answers.Unanswered());
    }

    private static Dictionary<string, string> InAscii(IReadOnlyDictionary<string, string> locks) =>
        locks.DistinctBy(one => LockNames.InAscii(one.Key)).ToDictionary(one => LockNames.InAscii(one.Key), one => one.Value);

    private static string NoteOf(OperationCall call, string? reason) =>
        $"by {PrintableText.Of(call.Operator, LongestOperator)} at {Diagnosis.Time(call.Cluster.Time.GetUtcNow())}"
        + (string.IsNullOrWhiteSpace(reason) ? "" : $": {PrintableText.Of(reason.Trim())}");

    /// <param name="note">Null to unlock.</param>
    private static async Task<LockAnswer> SetAsync(OperationCall call, string name, string? note)
    {
        var nodes = call.Cluster.Proxies;
        var (isChanged, notInConsul) = (false, (string?)null);
        try
        {
            isChanged = nodes.Consul is { } consul && await consul.SetLockAsync(name, note, call.Stop);
        }
        catch (ConsulException exception) when (exception.Fault is not (ConsulFault.Denied or ConsulFault.Permanent))
        {
            // A thief does not wait for Consul.
            notInConsul = exception.Message;
        }

        var ask = note is null ? ProxyRequests.Unlock.With(new(name)) : ProxyRequests.Lock.With(new(name, note));
        var answers = (await nodes.AskAsync(null, ask, call.Stop)).Select(RequireSaved).ToList();
        var told = answers.Values();
        if (nodes.Consul is null && told.Count == 0)
        {
            throw new OperationException(
                $"{answers[0].Proxy.Node} did not confirm the change: {answers[0].Problem?.TrimEnd('.')}. Nothing else keeps the change, so repeat the command.");
        }

        // A proxy without an admin API gets the lock from Consul too, but cannot confirm it.
        var needed = answers.Where(answer => answer.Proxy.Admin is not null || answer.Proxy.HasLostConsul || notInConsul is not null);
        return new(
            name, note is not null, isChanged || told.Any(change => change.IsDone),
            [.. answers.Where(answer => answer.Value is not null).Select(answer => answer.Proxy.Node)], needed.Unanswered())
        {
            StillLockedBy = told.Select(change => change.StillLockedBy).FirstOrDefault(domain => domain is not null),
            NotInConsul = notInConsul,
        };
    }

    private static NodeAnswer<NodeLock> RequireSaved(NodeAnswer<NodeLock> answer) => answer.Value is { IsForgottenAtRestart: true }
        ? new(answer.Proxy, null, "the lock applies, but a restart would end it. Upgrade this proxy, and repeat the command")
        : answer;

    // Returns the name that sessions have, or else the typed one.
    private static async Task<(string Name, bool IsUnknown)> AskDirectoryAsync(
        OperationCall call, string typed, Func<IDirectoryProvider, CancellationToken, Task<(string? Name, bool IsUnknown)>> find)
    {
        using var timeout = new CancellationTokenSource(DirectoryPatience, call.Cluster.Time);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(call.Stop, timeout.Token);
        try
        {
            var (name, isUnknown) = await find(await call.Cluster.DirectoryAsync(limit.Token), limit.Token);
            if (name is not null || isUnknown)
            {
                return (name?.ToLowerInvariant() ?? typed, isUnknown);
            }
        }
        catch (OperationCanceledException) when (!call.Stop.IsCancellationRequested)
        {
            // The name is taken as it was typed.
        }

        await call.Notes.WriteLineAsync($"The directory does not confirm {typed}. So it must be spelt as 'mailproxy sessions' shows it.");
        return (typed, false);
    }

    private static async Task<(string? Name, bool IsUnknown)> FindUserAsync(
        IDirectoryProvider directory, string typed, TextWriter notes, CancellationToken limit)
    {
        var result = (directory.Takes & CredentialKinds.Passwords) == 0 ? null : await directory.InspectAsync(typed, "imap", limit);
        if (result is { IsUntold: true, User: { } unseen } && (unseen.IsOfStore || result.MayIgnoreDomain))
        {
            await notes.WriteLineAsync($"Only the store knows whether {typed} exists. So it must be spelt as 'mailproxy sessions' shows it.");
            var at = unseen.Name.LastIndexOf('@');
            if (!result.MayIgnoreDomain || at <= 0)
            {
                return (unseen.Name, false);
            }

            await notes.WriteLineAsync("The store may ignore the domain in a name. If it tells your domains apart, list them in the directory's Domains.");
            return (unseen.Name[..at], false);
        }

        if (result is { User: { } known, IsUntold: false })
        {
            return (known.Name, false);
        }

        // A catch-all leads to somebody else. So may a forwarding, if the directory cannot say whether the name itself can log in.
        var found = await directory.LookUpAfreshAsync(typed, limit);
        var isNoLogin = result is { Outcome: AuthenticationOutcome.NoSuchUser, IsUntold: false };
        if (found is { Users: [var only], Elsewhere: [], Match: not AddressMatch.CatchAll } && (isNoLogin || found.IsUnlisted))
        {
            return (only.Name, false);
        }

        return (null, isNoLogin);
    }

    private static async Task<(string? Name, bool IsUnknown)> FindDomainAsync(IDirectoryProvider directory, string typed, CancellationToken limit) =>
        (await directory.LookUpAfreshAsync($"postmaster{typed}", limit)).Outcome switch
        {
            LookupOutcome.NotOurDomain => (null, true),
            LookupOutcome.TemporarilyUnavailable => (null, false),
            _ => (typed, false),
        };
}
