using System.Collections.Concurrent;
using MailProxy.Directory;

namespace MailProxy.Moves.Bulk;

/// <summary>Asks the directory and the routes about the names of a list. Answers are kept, because a command lists its users many times.</summary>
internal sealed class ResidentJudge(MoveContext context)
{
    // Sixteen simultaneous look-ups are fast enough for a slow directory, and do not overload it.
    private const int LookUpsAtOnce = 16;

    private readonly ConcurrentDictionary<string, Entry> _known = new(StringComparer.Ordinal);

    public void Forget(string user) => _known.TryRemove(user, out _);

    public async Task<List<Resident>> DescribeAsync(IEnumerable<string> names, string store, CancellationToken stop)
    {
        var users = names.ToList();
        var entries = await LookUpAsync(users, stop);
        return [.. users.Select((user, index) => Describe(user, entries[index], store))];
    }

    /// <summary>
    /// Returns each name as the directory spells it, or null if it is no user's. A name may lack the default domain, or have the other form of an
    /// international one. An alias does not count: with a catch-all address, every mistake would be one.
    /// </summary>
    public async Task<IReadOnlyList<string?>> SpellAsync(IReadOnlyList<string> names, CancellationToken stop) =>
        Array.ConvertAll(await LookUpAsync(names, stop), entry => entry.Spelling);

    private static Entry Judge(string name, LookupResult found)
    {
        var advice = $"If the account is closed or renamed, see 'mailproxy locate {ShellWord.Of(name)}'";
        if (found.Outcome != LookupOutcome.Found)
        {
            return new(null, null, $"the directory does not know this user, so nobody can read this mail. {advice}");
        }

        if (found.Users.FirstOrDefault(user => user.Name == name) is { } exact)
        {
            return new(name, string.IsNullOrEmpty(exact.Home) ? null : exact.Home, ConsulKey.NameProblem(name));
        }

        var alike = found.Users.FirstOrDefault(user => name.Contains('@', StringComparison.Ordinal)
            ? user.Name == DomainForm.OtherName(name) : user.Name.StartsWith($"{name}@", StringComparison.Ordinal));
        return new(
            alike?.Name, null, $"this name is an alias in the directory for other addresses. If it is a user too, add the user to the alias. {advice}");
    }

    private async Task<Entry[]> LookUpAsync(IReadOnlyList<string> names, CancellationToken stop)
    {
        var entries = new Entry[names.Count];
        var options = new ParallelOptions { MaxDegreeOfParallelism = LookUpsAtOnce, CancellationToken = stop };
        var progress = new ListingProgress(context, names.Count, "are looked up in the directory");
        await Parallel.ForAsync(0, names.Count, options, async (index, cancel) =>
        {
            var name = names[index];
            entries[index] = _known.GetValueOrDefault(name) ?? (_known[name] = Judge(name, await context.LookUpAsync(name, cancel)));
            progress.Add(1);
        });
        return entries;
    }

    private Resident Describe(string user, Entry entry, string store)
    {
        var problem = entry.Problem;
        var decision = context.Router.Route(user, entry.Home);
        if (problem is null && decision.StoreId != store)
        {
            problem = $"the mail is here, but the user is routed to {decision.StoreId ?? "no store"} ({decision.Detail}): "
                + $"see 'mailproxy locate {ShellWord.Of(user)}', then correct the route or merge the mail";
        }
        else if (problem is null && decision is { Outcome: RouteOutcome.Held, Move: null })
        {
            problem = $"on hold, but not by a move ({decision.Detail}): end the hold first";
        }

        return new Resident(user, store, decision, entry.Home, problem) { IsKnown = entry.Spelling == user };
    }

    /// <param name="Spelling">The name of the user who is meant, or null.</param>
    private sealed record Entry(string? Spelling, string? Home, string? Problem);
}
