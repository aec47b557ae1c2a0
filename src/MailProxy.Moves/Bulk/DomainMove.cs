namespace MailProxy.Moves.Bulk;

/// <summary>
/// Runs <c>mailproxy domain move DOMAIN STORE</c>: moves the domain's users, and only then changes the domain's key. Unless homes are written,
/// the users keep their pins until <c>mailproxy pins prune</c> has asked the proxies.
/// </summary>
internal sealed class DomainMove(MoveContext context, string domain, string store, BulkMoveRequest request, BulkMoveReport report)
{
    // Users may get their first mail while the others move.
    private const int MaxRounds = 3;

    /// <returns>True if all that was asked for is done.</returns>
    /// <param name="finish">Cancel this to finish the current moves and begin no others.</param>
    /// <param name="stop">Cancel this to stop all moves immediately. Stopped moves can be resumed later.</param>
    public async Task<bool> RunAsync(CancellationToken finish, CancellationToken stop)
    {
        await context.StartAsync(stop);
        context.RequireTarget(store);
        var isDryRun = request.Kind is BulkMoveRequestKind.DryRun or BulkMoveRequestKind.Status;
        var index = await context.Routes.ReadDomainAsync(domain, isChanging: !isDryRun, stop);
        await using var run = new BulkMove(context, request, report);

        // With a key, the users are at its store, but for those whom a pin or a home sends elsewhere. These stay. Without a key, they may be anywhere.
        var sources = context.Router.Route($"no user@{domain}", null) is { Reason: RouteReason.Domain, StoreId: { } named }
            ? [named] : context.Router.Stores.Select(node => node.Id).ToList();
        if (sources is [var only] && only == store)
        {
            await RequireNobodyLeftAsync(run, stop);
        }

        sources.Remove(store);
        sources.ForEach(source => context.RequireStore(source));
        var residents = await ListFirstAsync(run, sources, stop);
        var interrupted = await run.InterruptedAsync(move => move.To == store && IsOurs(move.User), stop);
        var plan = new BulkPlan($"{domain} is to move to {store}; {interrupted.Count} moves were interrupted.")
        {
            Interrupted = [.. interrupted.Select(user => user with { IsByDomain = true })],
            Others = [.. Able(residents).ExceptBy(interrupted.Select(user => user.User), user => user.User)],
            Refused = [.. residents.Where(resident => resident.Problem is not null)],
        };
        await run.ShowAsync(plan, stop);

        // No refusal, because a new domain may get its key before its users, and a directory that is only for logins lists no domain.
        if (residents.Count == 0 && await context.IsUnknownDomainAsync(domain, stop))
        {
            report.Warn($"the directory does not list the domain {domain}. If it should, check the spelling.");
        }

        if (isDryRun)
        {
            return true;
        }

        await using var handle = await run.LockAsync(new(PlanRecord.Domain, context.Time.GetUtcNow(), context.Operator) { To = [store] }, stop);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(stop, handle.Lost);
        await run.RunAsync(plan, finish, either.Token);
        await run.RetryAsync(finish, either.Token);
        var (failed, isChanged) = await SwitchAsync(run, sources, index, finish, either.Token);
        var isDone = isChanged && failed.Count == 0;
        foreach (var user in run.Queue.Done.Where(user => isChanged && !user.HasHome))
        {
            run.Retirement?.Add(new(user.User, store, MayWrite: false));
        }

        var remarks = await run.RemarksAsync(either.Token);
        await (isDone ? handle.ForgetAsync(either.Token) : Task.CompletedTask);
        report.End(isDone, failed, [
            .. remarks,
            isChanged ? $"The key of {domain} names {store} now.{(run.Retirement is null ? " The users who have moved keep their pins." : "")}"
                : $"The key of {domain} was not changed, because users are left. Repeat the command."]);
        return isDone;
    }

    private async Task<(List<(string User, string Reason)> Failed, bool IsChanged)> SwitchAsync(
        BulkMove run, List<string> sources, ulong index, CancellationToken finish, CancellationToken stop)
    {
        for (var round = 1; ; round++)
        {
            List<Resident> left;
            await using (var closed = await ClosedStores.CloseAsync(context, run.Residents.AsksStores ? sources : [], stop))
            {
                left = await ListAsync(run, sources, stop);
                if (!Able(left).Any() && run.Queue.Failed.Count == 0 && !finish.IsCancellationRequested)
                {
                    closed.RequireClosed();
                    await context.Routes.WriteDomainAsync(domain, store, index, stop);

                    // A proxy may send a new user to the old store until it has read the key.
                    await Task.Delay(TimeSpan.FromSeconds(2), context.Time, stop);
                    return (run.NotMoved(await ListAsync(run, sources, stop)), true);
                }
            }

            if (round == MaxRounds || run.Queue.Failed.Count > 0 || run.Retirement?.IsStuck == true || finish.IsCancellationRequested)
            {
                return (run.NotMoved(left), false);
            }

            var newcomers = Able(left).ToList();
            report.Expect(newcomers.Count, newcomers.Sum(user => user.Octets));
            await run.MoveAsync(newcomers, finish, stop);
        }
    }

    private IEnumerable<Relocation> Able(IEnumerable<Resident> residents) =>
        residents.Where(resident => resident.Problem is null).Select(resident => resident.MoveTo(store, isBySlot: false) with { IsByDomain = true });

    private bool IsOurs(string user) => user[(user.LastIndexOf('@') + 1)..] is var own && (own == domain || own == DomainForm.Other(domain));

    // Somebody may have written the key before all users had moved.
    private async Task RequireNobodyLeftAsync(BulkMove run, CancellationToken stop)
    {
        var others = context.Router.Stores.Where(node => node.Id != store && StoreKinds.HasMailboxes(node));
        foreach (var other in others)
        {
            Roll roll;
            try
            {
                roll = await run.Residents.CallAsync(other.Id, withSizes: false, IsOurs, stop);
            }
            catch (MoveException exception)
            {
                run.Lists.Refuse($"It is not known whether {other.Id} has mail of {domain} ({exception.Message.TrimEnd('.')})", "Solve that first.");
                continue;
            }

            await run.Lists.RequireNobodyHiddenAsync(other.Id, roll, IsOurs, user => user.FollowsMany, stop, isRouteWritten: true);
        }
    }

    // The key also applies to users whom the command cannot move.
    private async Task<List<Resident>> ListFirstAsync(BulkMove run, List<string> sources, CancellationToken stop)
    {
        var residents = new List<Resident>();
        foreach (var source in sources)
        {
            var roll = await run.Lists.CallAsync(source, IsOurs, user => user.FollowsMany, stop);
            await run.Lists.RequireNobodyHiddenAsync(source, roll, IsOurs, user => user.FollowsMany, stop);
            if (roll.Residents.FirstOrDefault(user => user is { IsKnown: true, IsRoutedHere: true, FollowsMany: true, Problem: not null }) is { } stuck)
            {
                run.Lists.Refuse($"{stuck.User} cannot be moved, and the key would lead past the mail at {source}: {stuck.Problem}", "Give this user a home.");
            }

            residents.AddRange(roll.Residents);
        }

        return residents;
    }

    private async Task<List<Resident>> ListAsync(BulkMove run, List<string> sources, CancellationToken stop)
    {
        var residents = new List<Resident>();
        foreach (var source in sources)
        {
            residents.AddRange(await run.Residents.ReadAsync(source, withSizes: true, stop, IsOurs));
        }

        return residents;
    }
}
