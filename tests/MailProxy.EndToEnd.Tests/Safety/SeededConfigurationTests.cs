using System.Globalization;
using MailProxy.Testing;
using MailProxy.Testing.OAuth;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Safety;

/// <summary>
/// Draws configurations, keeps those that <c>check</c> accepts, and runs a proxy with each. The quick form takes
/// only as many seeds as it needs for its main choices. MAILPROXY_SEEDS=7 replays one seed with its log, and
/// MAILPROXY_SEEDS=1-500 runs a range.
/// </summary>
public sealed class SeededConfigurationTests(ITestOutputHelper output)
{
    // The first words of the choices of which the quick form must have each value. The full form must have all.
    private static readonly string[] MainChoices = ["provider", "store's", "listener", "HTTP", "routing", "submission"];

    // Without these, the test could pass without having tried.
    private static readonly string[] Events =
    [
        .. Each("refusal of", "a wrong password, another service's token, an old password"),
        .. Each("refusal of", "a locked user, a locked user after a restart"),
        .. Each("search of the", "log, file access.log, file history, metrics, output of check"),
        "search of a reply", "login after an unlock", "session that stays its user's",
    ];

    // These need several choices at once, so only the full form must have them.
    private static readonly string[] RareEvents =
    [
        .. Each("login by", "a master user, a short name, an alias, command, Bearer"),
        .. Each("refusal of a", "forged token, name from another domain, cookie of an old password"),
        "submission to lmtp", "submission to smtp", "delivery to a catch-all",
    ];

    private readonly List<Result> _results = [];

    private int Accepted => _results.Count(result => result.Oracle.IsAccepted);

    private bool IsSafe => _results.TrueForAll(result => result.Oracle.Faults.IsEmpty);

    [Fact]
    public async Task Each_configuration_that_check_accepts_is_safe()
    {
        await using var issuer = await TestIssuer.StartAsync();
        if (Environment.GetEnvironmentVariable("MAILPROXY_SEEDS") is { } text)
        {
            var range = Array.ConvertAll(text.Split('-'), number => int.Parse(number, CultureInfo.InvariantCulture));
            await TryAsync(PlansOf(range[0], range[^1]), issuer, keepsLog: range.Length == 1);
            Conclude();
            return;
        }

        var wanted = TestScale.Pick(0, 2_000);
        var plans = PlansOf(1, TestScale.Pick(500, 10_000));

        // LDAP needs libldap, which the quick run must not need.
        plans.RemoveAll(plan => !TestScale.IsFull && plan.Providers.Any(provider => provider.Kind == "ldap"));
        var choices = plans.SelectMany(plan => plan.Draw.Choices);
        HashSet<string> missing = TestScale.IsFull
            ? [.. choices, .. Events, .. RareEvents]
            : [.. choices.Where(choice => MainChoices.Contains(choice.Split(' ', ':')[0])), .. Events];
        while (plans.Count > 0 && (Accepted < wanted || (missing.Count > 0 && IsSafe)))
        {
            List<Plan> next = Accepted < wanted ? [.. plans.Take(wanted - Accepted)] : [.. Covering(plans, missing)];
            plans.RemoveAll(next.ToHashSet().Contains);
            await TryAsync(next, issuer, keepsLog: false);
            foreach (var (plan, _, oracle) in _results.TakeLast(next.Count))
            {
                var events = oracle.Events.ToHashSet();
                missing.ExceptWith(events.Concat(plan.Draw.Choices.Where(choice => events.Contains(ProofOf(choice)))));
            }
        }

        Conclude();
        Assert.True(missing.Count == 0, $"No accepted configuration worked with: {string.Join("; ", missing)}");
        Assert.True(Accepted >= wanted, $"check accepted only {Accepted} configurations.");
    }

    // The event that shows that a choice has worked.
    private static string ProofOf(string choice) => choice.Split(": ") switch
    {
        ["provider", var kind] => $"login by the provider {kind}",
        ["store's login", not "" and var method] => $"login by the method {method}",
        ["listener mx" or "listener lmtp", "True"] => $"delivery from {choice.Split(' ', ':')[1]}",
        [var what, "True"] when what.Split(' ') is ["listener" or "mechanism", var name] => $"login by {name}",
        ["HTTP", "basic"] => "login by Basic",
        ["HTTP", "page"] => "login by cookie",
        ["submission", "splice"] => "submission to submission",
        ["submission", "relay"] or ["relay", not "none"] => "submission to relay",
        _ => "login",
    };

    // Up to two plans that have the most of what is missing.
    private static IEnumerable<Plan> Covering(List<Plan> plans, HashSet<string> missing)
    {
        var first = plans.MaxBy(plan => plan.Draw.Choices.Count(missing.Contains))!;
        var rest = missing.Except(first.Draw.Choices).ToHashSet();
        var second = plans.MaxBy(plan => plan.Draw.Choices.Count(rest.Contains))!;
        return rest.Overlaps(second.Draw.Choices) ? [first, second] : [first];
    }

    private static List<Plan> PlansOf(int first, int last) =>
        [.. Enumerable.Range(first, last - first + 1).Select(seed => new Plan(seed))];

    private static IEnumerable<string> Each(string start, string ends) =>
        ends.Split(", ").Select(end => $"{start} {end}");

    private Task TryAsync(List<Plan> plans, TestIssuer issuer, bool keepsLog) =>
        Parallel.ForEachAsync(plans, new ParallelOptions { MaxDegreeOfParallelism = 4 }, async (plan, _) =>
        {
            await using var site = new Site(plan, issuer);
            var oracle = await new Trial(plan, site, issuer).RunAsync();
            if (!keepsLog)
            {
                oracle.Remarks.Clear();
            }

            lock (_results)
            {
                _results.Add(new(plan, site.Configuration, oracle));
            }
        });

    private void Conclude()
    {
        output.WriteLine($"check accepted {Accepted} of {_results.Count} configurations.");
        var events = _results.SelectMany(result => result.Oracle.Events);
        foreach (var (name, count) in events.CountBy(name => name).OrderBy(pair => pair.Key))
        {
            output.WriteLine($"{count,8} {name}");
        }

        _results.SelectMany(result => result.Oracle.Remarks).ToList().ForEach(output.WriteLine);
        Assert.True(IsSafe, string.Join("\n\n", Faults()));
    }

    // For each kind of fault, the smallest configuration that has it.
    private IEnumerable<string> Faults() =>
        from result in _results
        from kind in result.Oracle.Faults.GroupBy(fault => fault.Kind, fault => fault.Detail)
        group (Result: result, Details: kind) by kind.Key into cases
        let smallest = cases.MinBy(one => one.Result.Configuration.Length)
        let seeds = string.Join(' ', cases.Select(one => one.Result.Plan.Seed).Order().Take(30))
        let replay = $"tests/run EndToEnd -class '*{nameof(SeededConfigurationTests)}' -showLiveOutput"
        select $"""
            FAULT: {cases.Key}, with {cases.Count()} seeds: {seeds}
              {string.Join("\n  ", smallest.Details.Order().Take(8))}
            Choices: {string.Join("; ", smallest.Result.Plan.Draw.Choices)}
            Configuration: {smallest.Result.Configuration}
            Replay: MAILPROXY_SEEDS={smallest.Result.Plan.Seed} {replay}
            """;

    private sealed record Result(Plan Plan, string Configuration, Oracle Oracle);
}
