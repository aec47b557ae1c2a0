using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging.Abstractions;

namespace MailProxy.Certificates.Acme.Customers;

/// <summary>The work of the proxy that has the <see cref="OrderDesk"/>: it tests the customers' names, and orders the certificates that are due.</summary>
internal sealed class CustomerOrders(AcmeNode node, CustomerStore store, OrderDesk desk, NameCheck check, ILogger logger, TimeProvider time)
{
    // In one pass. Let's Encrypt takes 15 requests at once for an account's URL, which each order needs.
    private const int MostOrders = 8;
    private const int MostAdvice = 5;

    // A name that does not lead here is tested again after a pause that doubles.
    private static readonly TimeSpan FirstPause = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan LongestPause = TimeSpan.FromMinutes(15);

    private readonly ConcurrentDictionary<string, Tested> _tested = new();
    private readonly Dictionary<string, (string Pem, RenewalAdvice Advice)> _advice = [];

    /// <summary>Returns why a customer's name did not lead to this cluster at its last test, or null.</summary>
    public string? ProblemOf(string customer, string name) => _tested.GetValueOrDefault(customer)?.Problems.GetValueOrDefault(name);

    /// <summary>Ends all pauses, because an operator may have removed the causes.</summary>
    public void TryNow()
    {
        _tested.Clear();
        foreach (var stored in store.All.Where(stored => stored.State is { Failures: > 0, IsRateLimited: false }).ToList())
        {
            store.Keep(stored.State with { NotBefore = default });
        }
    }

    /// <summary>Returns true if more customers wait.</summary>
    public async Task<bool> PassAsync(CustomerNames names, CancellationToken stop)
    {
        await AskForAdviceAsync(names, stop);

        // A certificate that is about to end comes first, then the customers who were not tested for longest.
        var now = time.GetUtcNow();
        var waiting = names.ByCustomer.Select(wanted => new Candidate(store.Find(wanted.Key)?.State ?? new(wanted.Key), wanted.Value))
            .Where(candidate => Waits(candidate, now))
            .OrderByDescending(candidate => candidate.State.IsValidAt(now) && IsDue(candidate.State, now))
            .ThenBy(candidate => _tested.GetValueOrDefault(candidate.State.Customer)?.Again).ToList();
        var taken = waiting[..Math.Min(waiting.Count, Math.Min(MostOrders, desk.Allowed))];
        if (taken.Count == 0)
        {
            return false;
        }

        var own = await check.FindOwnAsync(stop);
        var orders = (await Task.WhenAll(taken.Select(candidate => TestAsync(candidate, own, stop)))).Where(order => order.Names.Count > 0).ToList();
        if (orders.Count > 0 && await desk.BeginAsync(orders.Count, orders.Max(order => AcmeAttempt.LimitOf(node.Acme, order.Names)), stop))
        {
            await OrderAllAsync(orders, stop);
        }

        return waiting.Count > taken.Count;
    }

    private bool IsDue(CustomerState state, DateTimeOffset now)
    {
        var advised = _advice.TryGetValue(state.Customer, out var known) && known.Pem == state.Pem ? known.Advice.RenewAt : null;
        return state.Pem is null || now >= CustomerSchedule.DueOf(state, advised);
    }

    private bool Waits(Candidate candidate, DateTimeOffset now)
    {
        var (state, wanted) = candidate;
        var isPaused = _tested.TryGetValue(state.Customer, out var tested) && now < tested.Again && tested.Names.SequenceEqual(wanted);
        return !isPaused && now >= state.NotBefore && (IsDue(state, now) || wanted.Except(state.Names).Any());
    }

    private async Task<Candidate> TestAsync(Candidate candidate, IReadOnlySet<IPAddress> own, CancellationToken stop)
    {
        var (state, wanted) = candidate;
        var found = await Task.WhenAll(wanted.Select(name => check.FindProblemAsync(name, own, stop)));
        var problems = wanted.Zip(found).Where(one => one.Second is not null).ToDictionary(one => one.First, one => one.Second!);
        var now = time.GetUtcNow();
        if (problems.Count == 0)
        {
            _tested.TryRemove(state.Customer, out _);
        }
        else
        {
            var pause = _tested.TryGetValue(state.Customer, out var before) ? new[] { before.Pause * 2, LongestPause }.Min() : FirstPause;
            _tested[state.Customer] = new(wanted, problems, pause, now + pause);
        }

        return candidate with { Names = CustomerSchedule.NamesToOrder(state, wanted, [.. wanted.Except(problems.Keys)], IsDue(state, now), now) };
    }

    // Each result is kept as it comes. No order outlives this call.
    private async Task OrderAllAsync(List<Candidate> orders, CancellationToken stop)
    {
        var isRateLimited = false;
        await foreach (var ended in Task.WhenEach(orders.ConvertAll(order => OrderAsync(order, stop))))
        {
            if (await ended is { } state)
            {
                store.Keep(state);
                isRateLimited |= state.IsRateLimited;
            }
        }

        await store.ShareAsync(stop);
        if (isRateLimited)
        {
            await desk.SlowDownAsync(stop);
        }
    }

    // Returns null if the proxy stops.
    private async Task<CustomerState?> OrderAsync(Candidate order, CancellationToken stop)
    {
        var (state, names) = order;
        logger.LogInformation("ACME: ordering a customer's certificate for {Names}", string.Join(", ", names));
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(AcmeAttempt.LimitOf(node.Acme, names));
        try
        {
            using var account = ECDsa.Create();
            account.ImportFromPem(desk.AccountKey);
            using var client = new AcmeClient(node.Acme, account);
            var current = store.Find(state.Customer)?.Served?.Certificate;
            var plan = new OrderPlan(OrderReason.Calendar, state.IsValidAt(time.GetUtcNow()) ? current : null, node.Acme.KeepKey ? current : null);
            var pem = await new AcmeOrder(client, node.Acme, names, logger, time)
                .RunAsync(plan, challenges => desk.PublishAsync(challenges, stop), limit.Token);
            return state.With(pem, time.GetUtcNow());
        }
        catch (Exception) when (stop.IsCancellationRequested)
        {
            return null;
        }
        catch (Exception exception)
        {
            var (failure, refusal) = (AcmeAttempt.ReasonOf(exception), exception as AcmeException);
            logger.LogWarning("ACME: no certificate for {Names}: {Problem}", string.Join(", ", names), failure);
            return state with
            {
                Failures = state.Failures + 1,
                Problem = failure,
                NotBefore = time.GetUtcNow() + AcmeAttempt.PauseAfter(state.Failures, refusal?.Wait),
                IsRateLimited = refusal?.Status == HttpStatusCode.TooManyRequests,
            };
        }
    }

    private async Task AskForAdviceAsync(CustomerNames names, CancellationToken stop)
    {
        foreach (var gone in _advice.Keys.Where(customer => !names.ByCustomer.ContainsKey(customer)).ToList())
        {
            _advice.Remove(gone);
        }

        var now = time.GetUtcNow();
        bool IsAsked(CustomerState state) => _advice.TryGetValue(state.Customer, out var known) && known.Pem == state.Pem && now < known.Advice.AskAt;
        var due = store.All.Select(stored => stored.State)
            .Where(state => state.IsValidAt(now) && names.ByCustomer.ContainsKey(state.Customer) && !IsAsked(state)).Take(MostAdvice).ToList();
        foreach (var state in due.Where(state => _advice.GetValueOrDefault(state.Customer).Pem != state.Pem))
        {
            using var certificate = X509Certificate2.CreateFromPem(state.Pem);
            _advice[state.Customer] = (state.Pem!, new RenewalAdvice(certificate, node.Acme, NullLogger.Instance, time));
        }

        await Task.WhenAll(due.ConvertAll(state => _advice[state.Customer].Advice.AskAsync(stop)));
    }

    private sealed record Candidate(CustomerState State, IReadOnlyList<string> Names);

    /// <param name="Problems">By name, for the names that do not lead here.</param>
    private sealed record Tested(IReadOnlyList<string> Names, Dictionary<string, string> Problems, TimeSpan Pause, DateTimeOffset Again);
}
