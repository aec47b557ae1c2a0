using MailProxy.Operations.Diagnostics;

namespace MailProxy.Operations.Users;

/// <summary><c>mailproxy user lock</c> and <c>user unlock</c>.</summary>
internal static class LockOperation
{
    // A lock is urgent, and must work while the directory is down.
    private static readonly TimeSpan DirectoryPatience = TimeSpan.FromSeconds(3);

    public static async Task<LockAnswer> SetAsync(OperationCall call, LockRequest request)
    {
        var (nodes, typed) = (call.Cluster.Proxies, request.User.Trim().ToLowerInvariant());
        var note = request is LockUserRequest ? $"by {PrintableText.Of(call.Operator, 200)} at {Diagnosis.Time(call.Cluster.Time.GetUtcNow())}" : null;
        var user = await FindNameAsync(call, typed) ?? typed;
        var isChanged = nodes.Consul is { } consul && await consul.SetLockAsync(user, note, call.Stop);
        var ask = note is null ? ProxyRequests.Unlock.With(new(user)) : ProxyRequests.Lock.With(new(user, note));
        var answers = await nodes.AskAsync(null, ask, call.Stop);
        if (nodes.Consul is null && answers.Values().Count == 0)
        {
            throw new OperationException($"{answers[0].Proxy.Node} did not confirm the change: {answers[0].Problem}");
        }

        if (note is not null && answers.Values().Any(change => change.IsForgottenAtRestart))
        {
            await call.Notes.WriteLineAsync("A restart of the proxy ends this lock, because Routing:LockFile is not set.");
        }

        // A proxy without an admin API gets the lock from Consul too, but cannot confirm it.
        return new(
            user, note is not null, isChanged || answers.Values().Any(change => change.IsDone),
            [.. answers.Where(answer => answer.Value is not null).Select(answer => answer.Proxy.Node)],
            answers.Where(answer => answer.Proxy.Admin is not null).Unanswered());
    }

    // Returns the name that sessions have, or null with a note if the directory does not tell it.
    private static async Task<string?> FindNameAsync(OperationCall call, string typed)
    {
        using var timeout = new CancellationTokenSource(DirectoryPatience, call.Cluster.Time);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(call.Stop, timeout.Token);
        var problem = "does not answer";
        try
        {
            var directory = await call.Cluster.DirectoryAsync(limit.Token);
            var result = (directory.Takes & CredentialKinds.Passwords) == 0 ? null : await directory.InspectAsync(typed, "imap", limit.Token);
            if (result is { User: { } known, IsUntold: false })
            {
                return known.Name.ToLowerInvariant();
            }

            if (await directory.LookUpAfreshAsync(typed, limit.Token) is { Users: [var only], Elsewhere: [] })
            {
                return only.Name.ToLowerInvariant();
            }

            problem = result?.Outcome == AuthenticationOutcome.TemporarilyUnavailable ? problem : "does not name this user";
        }
        catch (OperationCanceledException) when (!call.Stop.IsCancellationRequested)
        {
            // The name is taken as it was typed.
        }

        await call.Notes.WriteLineAsync($"The directory {problem}. So {typed} must be the name that 'mailproxy sessions' shows.");
        return null;
    }
}
