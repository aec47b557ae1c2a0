namespace MailProxy.Directory.Passwords;

/// <summary>
/// Compares passwords with hashes. A slow hash takes up to two seconds of CPU time. It is computed on the thread pool, because the caller's thread may be
/// serving connections. Fast hashes are computed on the caller's thread. At most one comparison per processor runs at a time, and the others wait in a bounded
/// queue.
/// </summary>
/// <param name="memory">Null for that of the process.</param>
/// <param name="fitting">The same.</param>
internal sealed class PasswordChecks(int atOnce, int waiting, HashMemory? memory = null, FittingPasswords? fitting = null) : IAsyncDisposable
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

    private FittingPasswords Fitting => fitting ?? FittingPasswords.OfProcess;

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
    public async ValueTask<bool?> CompareAsync(PasswordHash hash, AuthenticationRequest request, CancellationToken cancellationToken)
    {
        if (HasFitted(hash, request))
        {
            return true;
        }

        var matches = await CompareAfreshAsync(hash, request, cancellationToken);
        if (matches == true && request.Proof is null)
        {
            Fitting.Add(hash, request.Secret.Octets.Span);
        }

        return matches;
    }

    /// <summary>The same, but it always takes the hash's time. For a decoy, a quick answer would tell that another user has this password.</summary>
    public Task<bool?> CompareAfreshAsync(PasswordHash hash, AuthenticationRequest request, CancellationToken cancellationToken) =>
        request.Proof is { } proof
            ? CompareAsync(hash, () => proof.Matches(hash), cancellationToken)
            : CompareAsync(hash, request.Secret, cancellationToken);

    /// <summary>Puts first those of a user's stored passwords that this one has fitted, so that the others need no comparison.</summary>
    public IEnumerable<T> FittingFirst<T>(IReadOnlyList<T> stored, Func<T, PasswordHash?> hashOf, AuthenticationRequest request) =>
        stored.Count < 2 ? stored : stored.OrderByDescending(one => hashOf(one) is { } hash && HasFitted(hash, request));

    /// <summary>Waits until the running comparisons end. Do not start a comparison after this call.</summary>
    public async ValueTask DisposeAsync()
    {
        _hasEnded = true;
        await _admission.DrainAsync();
        _admission.Dispose();
    }

    private bool HasFitted(PasswordHash hash, AuthenticationRequest request) =>
        !hash.IsCheap && request.Proof is null && Fitting.Has(hash, request.Secret.Octets.Span);
}
