using static MailProxy.Operations.Status.ProblemKinds;

namespace MailProxy.Operations.Status;

/// <summary>
/// Asks each proxy's directory about the last recipients of all proxies, to find a replica or a copy that is behind.
/// A node keeps the result for some seconds, because the console and monitoring ask all the time.
/// </summary>
internal sealed class DirectoryComparison
{
    // With 320 characters each, they must fit into a body of 16 KiB.
    private const int MostAddresses = 24;

    private static readonly TimeSpan Fresh = TimeSpan.FromSeconds(15);

    private volatile Memory? _last;

    /// <param name="proxies">Those that have just answered.</param>
    public async Task<Finding?> FindAsync(OperationCall call, IReadOnlyList<ProxyListing> proxies)
    {
        if (proxies.Count < 2)
        {
            return null;
        }

        if (_last is { } last && call.Cluster.Time.GetElapsedTime(last.At) < Fresh)
        {
            return last.Finding;
        }

        var finding = await CompareAsync(call, proxies);
        _last = new(finding, call.Cluster.Time.GetTimestamp());
        return finding;
    }

    private static async Task<Finding?> CompareAsync(OperationCall call, IReadOnlyList<ProxyListing> proxies)
    {
        Task<IReadOnlyList<NodeAnswer<NodeDirectory>>> AskAsync(NamesQuery query) =>
            call.Cluster.Proxies.AskEachAsync(proxies, ProxyRequests.Directory.With(query), call.Stop);

        var sampled = await AskAsync(new([]));
        var samples = sampled.Values();
        var last = samples.SelectMany(sample => sample.Last).Distinct().Shuffle();
        List<string> addresses = [.. samples.SelectMany(sample => sample.Disputed).Concat(last).Distinct().Take(MostAddresses)];
        var asked = addresses.Count == 0 ? sampled : await AskAsync(new(addresses));
        if (Disputed(asked, addresses) is not [_, ..] suspect)
        {
            return Unknown(asked);
        }

        // An account may have changed between two proxies' look-ups.
        var again = await AskAsync(new(suspect, AreDisputed: true));
        if (Disputed(again, suspect) is not [var first, ..] disputed)
        {
            return Unknown(again);
        }

        var meanings = again.Select(answer => (answer.Proxy.Node, Meaning: answer.Value?.Meanings.GetValueOrDefault(first))).ToList();
        var lacking = meanings.Where(one => one.Meaning == NodeDirectory.Unknown).Select(one => one.Node).ToList();
        var example = lacking.Count > 0
            ? $"{first} is unknown only at {SettingsComparison.Some(lacking, ", ")}"
            : $"{first} has other users or homes at {SettingsComparison.Camps(meanings)}";
        return DirectoriesDisagree.At("", PrintableText.Of($"{example}; they differ about {disputed.Count} of {addresses.Count} recent addresses", 600));
    }

    private static Finding? Unknown(IReadOnlyList<NodeAnswer<NodeDirectory>> answers) =>
        answers.Unanswered() is [var first, ..] ? NotChecked.At("", $"the directory of {first.Node}: {first.Problem}") : null;

    private static List<string> Disputed(IReadOnlyList<NodeAnswer<NodeDirectory>> answers, List<string> addresses) => addresses.FindAll(
        address => answers.Values().Select(answer => answer.Meanings.GetValueOrDefault(address)).OfType<string>().Distinct().Count() > 1);

    private sealed record Memory(Finding? Finding, long At);
}
