namespace MailProxy.Proxy.Milter;

/// <summary>
/// The total time that the milters may take for one message. The time starts when the client has sent the whole message. Time limits for single replies are not
/// enough, because there may be many milters and replies.
/// </summary>
internal sealed class MilterBudget(TimeSpan all, TimeProvider time) : IDisposable
{
    private readonly CancellationTokenSource _over = new(all, time);

    public TimeSpan All => all;

    /// <summary>Cancelled when the milters' time for the message has run out.</summary>
    public CancellationToken Over => _over.Token;

    public void Dispose() => _over.Dispose();
}
