namespace MailProxy.Routing.Consul.Feeds;

/// <summary>
/// Divides a large folder by the beginnings of its names, because Consul can list and watch any beginning. In a beginning, each character is one octet
/// of UTF-8, and only the last may be other than ASCII.
/// </summary>
/// <param name="Parts">No part begins with another.</param>
/// <param name="Forks">The beginnings that were divided, with the empty one. A name that goes on from a fork into no part lies in a gap.</param>
/// <param name="Watched">Parts, or forks in place of their parts. The largest come first.</param>
internal sealed record FolderPlan(IReadOnlyList<string> Parts, IReadOnlyList<string> Forks, IReadOnlyList<string> Watched)
{
    /// <summary>
    /// Each watch takes a connection. Consul accepts 200 from one address, and counts those of a process that has ended until their queries time out.
    /// </summary>
    public const int MostWatches = 64;

    /// <summary>The answer for a part with this many keys is well within the limit.</summary>
    public const int LargestPart = 100_000;

    // The others are for names that come later.
    private const int PlannedWatches = 40;

    // A part is not divided if more of its names would be left in a gap.
    private const int MostUnwatched = 1_000;

    /// <param name="skip">The length of what comes before each name.</param>
    /// <param name="wanted">The number of names that a part should have at most.</param>
    public static FolderPlan Of(IEnumerable<string> keys, int skip, int wanted)
    {
        List<string> parts = [];
        List<string> forks = [];
        List<string>? watched = null;
        var waiting = new PriorityQueue<(string Beginning, List<string> Keys), int>();
        waiting.Enqueue(("", [.. keys]), 0);
        while (waiting.TryDequeue(out var group, out _))
        {
            var (beginning, count) = (group.Beginning, group.Keys.Count);
            var children = beginning.Length == 0 || (count > wanted && Ascii.IsValid(beginning))
                ? group.Keys.GroupBy(key => OctetAt(key, skip + beginning.Length)).Where(child => IsWatchable(beginning + child.Key)).ToList()
                : [];
            if (beginning.Length > 0 && (children.Count == 0 || count - children.Sum(child => child.Count()) > MostUnwatched))
            {
                parts.Add(beginning);
                continue;
            }

            if (beginning.Length > 0 && parts.Count + waiting.Count + children.Count > PlannedWatches)
            {
                watched ??= [.. parts, beginning, .. waiting.UnorderedItems.OrderBy(item => item.Priority).Select(item => item.Element.Beginning)];
            }

            forks.Add(beginning);
            waiting.EnqueueRange(children.Select(child => ((beginning + child.Key, child.ToList()), -child.Count())));
        }

        return new(parts, forks, watched ?? parts);
    }

    /// <summary>Returns a name's last fork with the next octet. It ends with NUL if the name is that fork.</summary>
    public string BeginningOf(string name)
    {
        var fork = Forks.Where(one => name.StartsWith(one, StringComparison.Ordinal)).MaxBy(one => one.Length)!;
        return fork + OctetAt(name, fork.Length);
    }

    /// <summary>Lists all that can follow a fork, and is no fork itself.</summary>
    public IEnumerable<string> BranchesOf(string fork) =>
        from octet in Enumerable.Range(1, 0x7F).Concat(Enumerable.Range(0xC2, 0xF5 - 0xC2))
        let branch = fork + (char)octet
        where !Forks.Contains(branch)
        select branch;

    /// <summary>False for a beginning that Consul would refuse in a URL, or take for another.</summary>
    public static bool IsWatchable(string beginning) =>
        beginning[^1] is > ' ' and not ('/' or '\\' or '%' or '\x7F') && beginning is not ("." or [.., '.', '.']);

    private static char OctetAt(string name, int index) =>
        index >= name.Length ? '\0' : char.IsAscii(name[index]) ? name[index] : (char)Encoding.UTF8.GetBytes(name[index..])[0];
}
