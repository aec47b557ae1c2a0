using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace MailProxy.Certificates.Acme;

/// <summary>Runs an order while the other proxies wait, and records its result in the shared state.</summary>
internal sealed class AcmeAttempt(AcmeNode node, IReadOnlyList<string> names, AcmeStorage storage, ILogger logger, TimeProvider time)
{
    // The time that the CA has for an order.
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);

    // The delay before a failed order is retried. It doubles after each failure, because Let's Encrypt allows only five failures an hour.
    private static readonly TimeSpan FirstPause = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan LongestPause = TimeSpan.FromHours(6);

    private TimeSpan Limit => LimitOf(node.Acme, names);

    /// <summary>The longest time of an order. The operator's program runs twice for each name.</summary>
    public static TimeSpan LimitOf(AcmeOptions options, IReadOnlyList<string> names) =>
        Patience + (options.Challenge == AcmeOptions.ByDns ? 2 * names.Count * options.DnsTimeout : TimeSpan.Zero);

    /// <param name="failures">Those in a row before this one.</param>
    /// <param name="asked">The pause that the CA asks for, or null.</param>
    public static TimeSpan PauseAfter(int failures, TimeSpan? asked)
    {
        var pause = TimeSpan.FromTicks(Math.Min(FirstPause.Ticks << Math.Min(failures, 10), LongestPause.Ticks));
        return asked > pause ? asked.Value : pause;
    }

    public static string ReasonOf(Exception failure) => failure is OperationCanceledException ? "the CA took too long" : failure.Message.TrimEnd('.');

    /// <summary>Returns the state after the order, and why the order failed. Returns null if another proxy has changed the state since it was read.</summary>
    /// <param name="take">Gets the state with the new certificate before Consul does.</param>
    public async Task<(AcmeState State, string? Failure)?> RunAsync(
        AcmeState state, ulong index, OrderPlan plan, Action<AcmeState> take, CancellationToken stop)
    {
        // The account stays the same when the names change, because a CA may accept an external account's key only once.
        using var account = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        account.ImportFromPem(state.AccountKey ?? storage.ReadLatestCopy()?.AccountKey ?? account.ExportPkcs8PrivateKeyPem());
        state = state with { AccountKey = account.ExportPkcs8PrivateKeyPem(), Orderer = null, Challenges = [] };

        // If this proxy dies in the middle of the order, another proxy takes over after NotBefore.
        var own = state with { Orderer = node.Name, NotBefore = time.GetUtcNow() + Limit + Patience };
        if (await storage.WriteAsync(own, index, stop) is not { } written)
        {
            return null;
        }

        logger.LogInformation("ACME: ordering a certificate for {Names} from {Server}", string.Join(", ", names), node.Acme.Server);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(Limit);
        string? failure = null;
        try
        {
            using var client = new AcmeClient(node.Acme, account);
            var ordered = AcmeOptions.WithoutCovered(names);
            state = Succeeded(state, plan, await new AcmeOrder(client, node.Acme, ordered, logger, time).RunAsync(plan, PublishAsync, limit.Token));

            // The certificate is saved locally before it is written to Consul. That write may fail, and ordering again would count against the CA's rate limit.
            take(state);
        }
        catch (Exception exception) when (!stop.IsCancellationRequested)
        {
            failure = ReasonOf(exception);

            // If only an operator wanted the order, nothing is retried, and the schedule stays as it was.
            state = plan.Reason == OrderReason.Operator ? state : Failed(state, failure, (exception as AcmeException)?.Wait);
        }

        await storage.WriteAsync(state, written, stop);
        return (state, failure);

        async Task PublishAsync(IReadOnlyList<AcmeChallenge> challenges) =>
            written = await storage.WriteAsync(own with { Challenges = challenges }, written, stop) ?? throw new AcmeException("another proxy took over");
    }

    private AcmeState Succeeded(AcmeState state, OrderPlan plan, string pem)
    {
        using var issued = X509Certificate2.CreateFromPem(pem, pem);
        var now = time.GetUtcNow();
        return state with
        {
            Pem = pem,
            Received = state.Received >= now ? state.Received.Value.AddTicks(1) : now,
            WasAdvised = plan.Reason == OrderReason.Advice,
            Failures = 0,
            Problem = null,

            // Without this pause, a wrong clock on this machine could cause another renewal at once.
            NotBefore = now + ((issued.NotAfter - issued.NotBefore) / 3),
        };
    }

    private AcmeState Failed(AcmeState state, string reason, TimeSpan? asked)
    {
        var next = time.GetUtcNow() + PauseAfter(state.Failures, asked);
        return state with { NotBefore = next, Failures = state.Failures + 1, Problem = $"{reason}. The next attempt is at {next:u}, or after a reload" };
    }
}

/// <param name="Replaced">The certificate that the new one replaces; null for the first.</param>
/// <param name="KeyOwner">The certificate whose key the new one gets; null for a new key.</param>
internal sealed record OrderPlan(OrderReason Reason, X509Certificate2? Replaced, X509Certificate2? KeyOwner);

internal enum OrderReason
{
    /// <summary>There is no certificate, or two thirds of its lifetime have passed.</summary>
    Calendar,

    /// <summary>The CA asks for an earlier renewal.</summary>
    Advice,

    /// <summary>No renewal is due, but an operator wants one.</summary>
    Operator,
}
