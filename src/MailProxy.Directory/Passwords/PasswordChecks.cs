namespace MailProxy.Directory.Passwords;

/// <summary>
/// Compares passwords with hashes. A slow hash takes up to two seconds of CPU time. It is computed on the thread pool, because the caller's thread may be
/// serving connections. Fast hashes are computed on the caller's thread. At most one comparison per processor runs at a time, and the others wait in a bounded
/// queue.
/// </summary>
/// <param name="memory">Null for that of the process.</param>
internal sealed class PasswordChecks(int atOnce, int waiting, HashMemory? memory = null) : IAsyncDisposable
{
    /// <summary>
    /// The maximum number of comparisons that wait. Mail programs accept a wait of ten seconds. If a hash takes 10 ms, four processors compute about 4,096
    /// hashes in that time. Each waiting comparison takes about a kilobyte of memory.
    /// </summary>
    public const int DefaultWaiting = 4096;

    private readonly Admission _admission = new(atOnce, waiting);
    private volatile bool _hasEnded;

    public PasswordChecks()
        : this(Environment.ProcessorCount, DefaultWaiting)
    {
    }

    /// <summary>Compares a password. The result is null if too many comparisons are waiting.</summary>
    /// <param name="password">The password to compare. The password must not be cleared before the task ends, even if the task is cancelled.</param>
    /// <param name="cancellationToken">Cancels a comparison only while it waits. A comparison that has begun runs to its end.</param>
    /// <exception cref="InvalidOperationException">The system's library failed (see <see cref="PasswordHash.Verify"/>).</exception>
    public Task<bool?> CompareAsync(PasswordHash hash, Secret password, CancellationToken cancellationToken) =>
        hash.IsCheap && !_hasEnded && !cancellationToken.IsCancellationRequested
            ? Task.FromResult<bool?>(hash.Verify(password.Octets.Span))
            : CompareAsync(hash, () => hash.Verify(password.Octets.Span), cancellationToken);

    private async Task<bool?> CompareAsync(PasswordHash hash, Func<bool> compare, CancellationToken cancellationToken)
    {
        if (!await _admission.EnterAsync(cancellationToken))
        {
            return null;
        }

        try
        {
            return await (memory ?? HashMemory.OfProcess).CompareAsync(hash, compare, cancellationToken);
        }
        finally
        {
            _admission.Leave();
        }
    }

    /// <summary>
    /// Compares the password of a login, or the client's proof that it knows the password. The result is null if too many comparisons are waiting.
    /// </summary>
    /// <exception cref="InvalidOperationException">The system's library failed (see <see cref="PasswordHash.Verify"/>).</exception>
    public Task<bool?> CompareAsync(PasswordHash hash, AuthenticationRequest request, CancellationToken cancellationToken) =>
        request.Proof is { } proof
            ? CompareAsync(hash, () => proof.Matches(hash), cancellationToken)
            : CompareAsync(hash, request.Secret, cancellationToken);

    /// <summary>Waits until the running comparisons end. Do not start a comparison after this call.</summary>
    public async ValueTask DisposeAsync()
    {
        _hasEnded = true;
        await _admission.DrainAsync();
        _admission.Dispose();
    }
}
