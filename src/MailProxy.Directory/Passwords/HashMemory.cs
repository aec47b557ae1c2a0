using System.Threading.RateLimiting;

namespace MailProxy.Directory.Passwords;

/// <summary>
/// Limits the memory of the comparisons that run at one time. Any client can start one, and Argon2 and yescrypt take many megabytes. A comparison that
/// needs more than the limit runs alone.
/// </summary>
/// <param name="limit">In KiB.</param>
internal sealed class HashMemory(int limit) : IDisposable
{
    // PasswordChecks bounds the number of callers.
    private readonly ConcurrencyLimiter _kibibytes = new(new() { PermitLimit = limit, QueueLimit = int.MaxValue });

    /// <summary>A quarter of what .NET's heap may take, but no more than 16 GiB.</summary>
    public static HashMemory OfProcess { get; } = new((int)Math.Min(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 4 / 1024, 16 * 1024 * 1024));

    /// <summary>Runs a comparison on the thread pool, as soon as its hash's memory is free.</summary>
    public async Task<bool> CompareAsync(PasswordHash hash, Func<bool> compare, CancellationToken cancellationToken)
    {
        using var permit = hash.Memory == 0 ? null : await _kibibytes.AcquireAsync(Math.Min(hash.Memory, limit), cancellationToken);
        return await Task.Run(() => Compare(hash, compare), CancellationToken.None);
    }

    public void Dispose() => _kibibytes.Dispose();

    // .NET would take new memory while it still has garbage, such as the last comparison's, and in a small container the kernel would end the process.
    private static bool Compare(PasswordHash hash, Func<bool> compare)
    {
        if (hash.Memory > 0 && IsTight(hash.Memory * 1024L))
        {
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
        }

        return compare();
    }

    private static bool IsTight(long needed)
    {
        var heap = GC.GetGCMemoryInfo();
        var taken = Math.Max(heap.TotalCommittedBytes, GC.GetTotalMemory(forceFullCollection: false));
        return needed > heap.TotalAvailableMemoryBytes / 16 && taken + needed > heap.TotalAvailableMemoryBytes / 3 * 2;
    }
}
