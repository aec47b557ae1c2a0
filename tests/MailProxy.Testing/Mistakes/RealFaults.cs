namespace MailProxy.Testing.Mistakes;

/// <summary>Plays the steps that only real servers have.</summary>
internal sealed class RealFaults(IRealWorld world, Site site, Terminal terminal, Routes routes, Oracle oracle, Tally tally)
{
    private readonly string? _replicated = site.Stores.FirstOrDefault(store => store.Has(Feature.Replica))?.Id;
    private bool _isServerAway;

    public async Task PlayAsync(Step step)
    {
        if (step.Verb == Verb.Replicate)
        {
            await ReplicateAsync();
            return;
        }

        var hasHit = step.Verb switch
        {
            Verb.CopyHome => await CopyHomeAsync(step),
            Verb.FailOver => await FailOverAsync(),
            Verb.ReturnServer => await ReturnServerAsync(),
            Verb.Wake => await WakeAsync(),
            _ => await DamageAsync(step),
        };
        if (hasHit)
        {
            tally.Add(Choices.Faults, $"{step.Verb}");
        }
    }

    /// <summary>Runs a command until one of its connections stalls, and kills it then.</summary>
    public async Task StallAsync(Step step, string line)
    {
        world.PrepareStall(step.Service, step.Moment);
        var command = terminal.Start(line);
        if (!await world.AwaitStallAsync(command))
        {
            await terminal.FinishAsync(command);
            return;
        }

        terminal.Log.Add($"  at moment {step.Moment}: a connection to {step.Service} stalls");
        tally.Add(Choices.Faults, $"{Mishap.Stalled}");
        tally.Add("stalled connections", $"{step.Service}");
        await terminal.KillAsync(command);
    }

    /// <summary>The replication carries a command's deletions to the other server. Returns true if it has succeeded.</summary>
    public async Task<bool> ReplicateAsync()
    {
        if (_replicated is null || _isServerAway)
        {
            return false;
        }

        await oracle.UpdateAsync();
        var isMerged = await world.ReplicateAsync(_replicated);
        terminal.Log.Add($"the replication of {_replicated} {(isMerged ? "runs" : "fails")}");
        if (!isMerged && !terminal.MayRefuse)
        {
            throw new VerdictException(Verdict.WrongRefusal, "There was no fault, but the replication has failed.");
        }

        await oracle.RequireNoLossAsync();
        return isMerged;
    }

    /// <summary>Ends the faults that last, because the damage may come only then.</summary>
    public async Task EndAsync()
    {
        await PlayAsync(new(Verb.Wake, Site.Alice, 0));
        await PlayAsync(new(Verb.ReturnServer, Site.Alice, 0));
    }

    private async Task<bool> DamageAsync(Step step)
    {
        // Mostly the user's own store, because that makes old copies the last ones.
        var store = step.Choice % 5 < 4 ? routes[step.User].Store : routes[step.User].Former;
        if (!await world.DamageAsync(store, step))
        {
            return false;
        }

        terminal.Log.Add($"{step.User} at {store}: {step.Verb}");
        oracle.Outdate();
        return true;
    }

    private async Task<bool> CopyHomeAsync(Step step)
    {
        var from = routes[step.User].Store;
        var targets = site.TargetsOf(from);
        var to = targets[step.Choice % targets.Count];
        if (!await world.CopyHomeAsync(step.User, from, to))
        {
            return false;
        }

        terminal.Log.Add($"the home of {step.User} is copied from {from} to {to}");
        oracle.Outdate();
        return true;
    }

    private async Task<bool> FailOverAsync()
    {
        if (_replicated is null || _isServerAway)
        {
            return false;
        }

        terminal.Log.Add($"{Site.FirstServer} of {_replicated} is cut off");
        _isServerAway = true;
        world.SetReachable(_replicated, isReachable: false);
        await terminal.RunAsync($"servers switch {_replicated} {Site.SecondServer} --force");
        return true;
    }

    private async Task<bool> ReturnServerAsync()
    {
        if (!_isServerAway)
        {
            return false;
        }

        terminal.Log.Add($"{Site.FirstServer} of {_replicated} returns");
        _isServerAway = false;
        world.SetReachable(_replicated!, isReachable: true);
        if (await ReplicateAsync())
        {
            await terminal.RunAsync($"servers caught-up {_replicated} {Site.FirstServer}");
        }

        return true;
    }

    // What the connection then deletes is the fault of the command that has opened it.
    private async Task<bool> WakeAsync()
    {
        if (!world.HasStall)
        {
            return false;
        }

        terminal.Log.Add("the stalled connection wakes");
        await oracle.UpdateAsync();
        await world.WakeAsync();
        await oracle.RequireNoLossAsync();
        return true;
    }
}
