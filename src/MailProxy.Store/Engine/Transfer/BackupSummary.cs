namespace MailProxy.Store.Engine.Transfer;

/// <summary>What the two ends of a backup file say about it.</summary>
/// <param name="First">The first mailbox. Null if there is none, or if it cannot be read.</param>
/// <param name="Totals">Null if the file's end cannot be read.</param>
public sealed record BackupSummary(long Length, MailboxItem? First, TransferCounts? Totals)
{
    // A backup is much larger than another if it has more than this many times its messages or octets.
    private const int MuchLarger = 2;

    // In blocks of 512 octets: the last entry has two headers and a description of one or two blocks, and two empty blocks follow.
    private const int TailOctets = 6 * 512;

    /// <summary>Reads as much as it can. A file that does not exist has the length 0.</summary>
    public static async Task<BackupSummary> ReadAsync(string path, CancellationToken stop)
    {
        var summary = new BackupSummary(File.Exists(path) ? new FileInfo(path).Length : 0, null, null);
        if (summary.Length < TailOctets - 512)
        {
            return summary;
        }

        try
        {
            await using var file = File.OpenRead(path);
            summary = summary with { First = await MailTar.ReadAsync(file, null, maxOctets: 0, stop).FirstOrDefaultAsync(stop) as MailboxItem };
            file.Position = Math.Max(0, summary.Length - TailOctets);
            await MailTar.ReadAsync(file, totals => summary = summary with { Totals = totals }, maxOctets: 0, stop).CountAsync(stop);
            return summary;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return summary;
        }
    }

    /// <summary>Says why this backup must not be replaced by a newer one, as the rest of a sentence. Returns null if it may.</summary>
    /// <param name="hasFirstUser">True if the newer backup has the user of <see cref="First"/>.</param>
    public string? ReasonToKeep(BackupSummary newer, bool hasFirstUser)
    {
        var (own, theirs) = (First?.Origin, newer.First?.Origin);
        if (own is not null && newer.First is not null && own.Id != theirs?.Id)
        {
            return own.Store == theirs?.Store ? $"is of another data folder of {own.Store}" : $"is of {own.Store.ReplaceLineEndings(" ")}";
        }

        if (own is { IsWhole: true } && theirs is { IsWhole: false })
        {
            return "is of all users";
        }

        if (IsMuchLargerThan(newer))
        {
            return "is much larger";
        }

        // A backup of a version up to commit e2ebe377 does not name its store.
        return First is not null && own is null && !hasFirstUser ? "has a user whom this one lacks, so it may be of another store" : null;
    }

    private bool IsMuchLargerThan(BackupSummary other) => Length > MuchLarger * other.Length
        || (Totals is { } own && other.Totals is { } theirs && (own.Messages > MuchLarger * theirs.Messages || own.Octets > MuchLarger * theirs.Octets));
}
