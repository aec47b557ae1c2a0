namespace MailProxy.Directory;

/// <summary>How many users the tables of answers, passwords and known clients remember, if no setting says so.</summary>
internal static class TableSize
{
    // A user takes about 1.5 kB in all tables together, so that full tables take a fifth of the memory.
    private const int BytesForUser = 8_000;
    private const int Most = 4_000_000;

    public static int AtLeast(int least) => For(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes, least);

    public static int For(long memory, int least) => (int)Math.Clamp(memory / BytesForUser, least, Most);
}
