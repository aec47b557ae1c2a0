using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;

namespace MailProxy.Testing.Mistakes;

/// <summary>Plays many orders, and shortens those that fail. tests/chaos/mistakes gives its options as <c>MISTAKES_NAME</c>.</summary>
public sealed class Trial(Func<Site, IWorld> newWorld, Action<string> say)
{
    private const int ShownWhole = 5;

    private static readonly TimeSpan ShorteningLimit = TimeSpan.FromMinutes(10);

    public required int Orders { get; init => field = Option("ORDERS") ?? value; }

    public required int Steps { get; init => field = Option("STEPS") ?? value; }

    /// <summary>The seed of the first order. Each further order has the next.</summary>
    public required int Seed { get; init => field = Option("SEED") ?? value; }

    /// <summary>How many failures are shortened.</summary>
    public required int Shorten { get; init => field = Option("SHORTEN") ?? value; }

    public int AtOnce { get; init; } = 1;

    /// <summary>True if the worlds are <see cref="IRealWorld"/>. The seeds then also make the <see cref="Choices"/>.</summary>
    public bool IsReal { get; init; }

    /// <summary>Returns true if all orders have passed, and there was mail to lose.</summary>
    public async Task<bool> RunAsync()
    {
        var tally = new Tally();
        var failures = new ConcurrentQueue<Outcome>();
        await Parallel.ForAsync(Seed, Seed + Orders, new ParallelOptions { MaxDegreeOfParallelism = AtOnce }, async (seed, _) =>
        {
            if (Option("UNTIL_LOSS") == 1 && tally["orders", $"{Verdict.Loss}"] > 0)
            {
                return;
            }

            var order = IsReal ? new RealOrderMaker(seed).Make(Steps) : new OrderMaker(seed).Make(Steps);
            if (IsReal)
            {
                Choices.Count(order.Site, tally);
            }

            var outcome = await PlayAsync(order, tally);
            tally.Add("orders", $"{outcome.Verdict}");
            if (outcome.Verdict != Verdict.Passed)
            {
                say($"{outcome.Verdict} with seed {seed}: {outcome.Reason.Split('\n')[0]}");
                failures.Enqueue(outcome);
            }
            else if (Orders == 1 || Option("VERBOSE") == 1)
            {
                Show(outcome);
            }
        });

        foreach (var failure in failures.OrderBy(failure => failure.Verdict).Take(Shorten == 0 ? ShownWhole : Shorten))
        {
            Show(Shorten > 0 ? await ShortenAsync(failure) : failure);
        }

        say(string.Join('\n', tally.Lines()));
        var rare = IsReal && Orders >= Choices.FullRun ? Choices.FindRare(tally) : [];
        if (rare.Count > 0 && Option("UNTIL_LOSS") != 1)
        {
            say($"These choices were made fewer than {Choices.Least} times: {string.Join(", ", rare)}");
        }

        return failures.IsEmpty && rare.Count == 0 && tally["mail", "acknowledged"] > 0;
    }

    private static int? Option(string name) => Environment.GetEnvironmentVariable($"MISTAKES_{name}") is { Length: > 0 } text
        ? int.Parse(text, CultureInfo.InvariantCulture)
        : null;

    // Large cuts come first, because each attempt with real servers takes many seconds.
    private static IEnumerable<Order> SimplerThan(Order order)
    {
        var steps = order.Steps;
        for (var size = steps.Count / 2; size > 0; size = size > 4 ? size / 2 : size - 1)
        {
            for (var at = 0; at < steps.Count; at += size > 2 ? size : 1)
            {
                yield return Replace(at, size);
            }
        }

        foreach (var (at, step) in steps.Index())
        {
            if (step.Mishap != Mishap.None)
            {
                yield return Replace(at, 1, step with { Mishap = Mishap.None, Other = null });
            }

            if (step.Other is not null)
            {
                yield return Replace(at, 1, step.Other);
            }

            if (step.Purges)
            {
                yield return Replace(at, 1, step with { Purges = false });
            }
        }

        if (order.Site.Flaw != Flaw.None)
        {
            yield return order with { Site = order.Site with { Flaw = Flaw.None } };
        }

        Order Replace(int at, int count, params Step[] others) =>
            order with { Steps = [.. steps.Take(at), .. others, .. steps.Skip(at + count)] };
    }

    // Ends when no step can be left out or made simpler.
    private async Task<Outcome> ShortenAsync(Outcome failure)
    {
        var began = Stopwatch.GetTimestamp();
        var untried = new Queue<Order>(SimplerThan(failure.Order));
        while (untried.TryDequeue(out var simpler))
        {
            if (Stopwatch.GetElapsedTime(began) > ShorteningLimit)
            {
                say("The time for shortening is over. Fewer steps than these may fail too.");
                break;
            }

            var outcome = await PlayAsync(simpler, new());
            if (outcome.Verdict == failure.Verdict)
            {
                failure = outcome;
                untried = new(SimplerThan(failure.Order));
            }
        }

        return failure;
    }

    private async Task<Outcome> PlayAsync(Order order, Tally tally)
    {
        await using var world = newWorld(order.Site);
        return await new Play(order, world, tally).RunAsync();
    }

    private void Show(Outcome outcome) =>
        say($"== {outcome.Verdict}, seed {outcome.Order.Seed}; {outcome.Order.Site}\n{string.Join('\n', outcome.Log)}\n{outcome.Reason}\n");
}
