using MailProxy.Moves.Pins;

namespace MailProxy.Operations.Pins;

/// <summary>Asks the proxies about pins through their admin APIs.</summary>
internal sealed class AdminPinWitnesses(ClusterView cluster) : IPinWitnesses
{
    // A proxy has 5 s for its answer, and takes a body of 16 KiB. JSON needs at most six octets for a character.
    private const int MostPins = 100;
    private const int MostOctets = 15_000;

    public async Task<IReadOnlyList<PinTestimony>> AskAsync(IReadOnlyDictionary<string, string> pins, bool isDryRun, CancellationToken stop)
    {
        var answers = new List<PinTestimony>();
        foreach (var some in Parts(pins))
        {
            var question = new PinQuestion(some, isDryRun);
            var said = await cluster.Proxies.AskAsync(null, ProxyRequests.NeedlessPins.With(question), stop);
            answers.AddRange(said.Select(one => new PinTestimony(one.Proxy.Node, some.Keys, one.Value?.Needed, one.Problem)));
            if (said.Any(one => one.Value is null))
            {
                break;
            }
        }

        return answers;
    }

    private static IEnumerable<Dictionary<string, string>> Parts(IReadOnlyDictionary<string, string> pins)
    {
        var (part, octets) = (new Dictionary<string, string>(), 0);
        foreach (var (user, store) in pins)
        {
            var more = user.Sum(letter => letter is > '"' and < '\\' or > '\\' and < '~' ? 1 : 6) + store.Length + 6;
            if (part.Count == MostPins || octets + more > MostOctets)
            {
                yield return part;
                (part, octets) = ([], 0);
            }

            (part[user], octets) = (store, octets + more);
        }

        yield return part;
    }
}
