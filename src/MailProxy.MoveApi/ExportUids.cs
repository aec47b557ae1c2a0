namespace MailProxy.MoveApi;

/// <summary>
/// The answer to <c>GET /moves/users/{user}/export/{mailbox}/uids</c>: all UIDs of a mailbox. The target store compares them with its copy, to find messages
/// that were expunged.
/// </summary>
/// <param name="Ranges">
/// Ranges of consecutive UIDs, in ascending order. Each range takes two numbers: its first and its last UID. For example, [1, 3, 7, 7] means the UIDs 1, 2, 3
/// and 7.
/// </param>
public sealed record ExportUids(IReadOnlyList<uint> Ranges)
{
    /// <summary>Makes the answer from a list of UIDs, which must be in ascending order.</summary>
    public static ExportUids From(IEnumerable<uint> uids)
    {
        List<uint> ranges = [];
        foreach (var uid in uids)
        {
            if (ranges.Count > 0 && ranges[^1] + 1 == uid)
            {
                ranges[^1] = uid;
            }
            else
            {
                ranges.AddRange([uid, uid]);
            }
        }

        return new(ranges);
    }

    public long CountBelow(uint uidNext) => Ranges.Chunk(2).Sum(range => Math.Max(0, Math.Min(range[^1] + 1L, uidNext) - range[0]));

    /// <summary>Returns those of the given UIDs that are missing from this answer. The given UIDs must be in ascending order.</summary>
    /// <exception cref="InvalidDataException">The list of ranges is invalid.</exception>
    public IReadOnlyList<uint> Missing(IEnumerable<uint> uids)
    {
        if (Ranges.Count % 2 != 0 || Enumerable.Range(1, Math.Max(0, Ranges.Count - 1)).Any(index => Ranges[index] < Ranges[index - 1]))
        {
            throw new InvalidDataException("The source's list of UIDs is not in order.");
        }

        List<uint> missing = [];
        var range = 0;
        foreach (var uid in uids)
        {
            while (range < Ranges.Count && Ranges[range + 1] < uid)
            {
                range += 2;
            }

            if (range >= Ranges.Count || uid < Ranges[range])
            {
                missing.Add(uid);
            }
        }

        return missing;
    }
}
