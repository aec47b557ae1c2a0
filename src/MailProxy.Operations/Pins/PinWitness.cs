using System.Collections.Concurrent;
using MailProxy.Directory.Homes;

namespace MailProxy.Operations.Pins;

/// <summary>One proxy's answer to the question whether it could still send users to another store if their pins were removed.</summary>
internal sealed class PinWitness(WatchedNode node)
{
    // Few questions run at once, so that logins find the directory's connections free.
    private const int AtOnce = 4;

    public async Task<PinVerdict> JudgeAsync(PinQuestion question, CancellationToken stop)
    {
        var pins = (node.Routing as RoutingService)?.Pins ?? throw new OperationException("its routes are static");
        await using var reader = await HomeReader.OpenAsync(node.DirectoryOptions(), node.Directory, node.Time, stop);
        if (reader.Problem is { } problem)
        {
            throw new OperationException($"not every server of its directory answers: {problem}");
        }

        var (needed, needless) = (new ConcurrentDictionary<string, string>(), new ConcurrentDictionary<string, string?>());
        await Parallel.ForEachAsync(question.Pins, new ParallelOptions { MaxDegreeOfParallelism = AtOnce, CancellationToken = stop }, async (pin, cancel) =>
        {
            var (found, doubt) = await reader.ReadAsync(pin.Key, cancel);
            doubt ??= found.Select(one => (one.Source, Store: pins.StoreWithoutPin(pin.Key, HomeOf(one.User)))).Where(one => one.Store != pin.Value)
                .Select(one => $"without the pin, {one.Source} leads to {one.Store ?? "no store"}").FirstOrDefault();
            doubt ??= pins.IsPlain(pin.Key, pin.Value) ? null : "it has another pin for this user, or none";
            _ = doubt is null ? needless.TryAdd(pin.Key, HomeOf(found[0].User)) : needed.TryAdd(pin.Key, doubt);
        });

        if (!question.IsDryRun && !needless.IsEmpty)
        {
            foreach (var (user, home) in needless)
            {
                pins.Confirm(user, home, question.Pins[user]);
                node.Proxy.Sessions.SetHome(user, home);
            }

            node.Directory.ForgetWhere(user => needless.TryGetValue(user.Name, out var home) && HomeOf(user) != home);
        }

        return new(needed);
    }

    private string? HomeOf(DirectoryUser user) => RouteInspection.HomeOf(node.Routing.Router, node.Proxy.Settings.Stores, user);
}

/// <param name="Pins">The store of each pin, by user.</param>
/// <param name="IsDryRun">False if the pins will be removed, so that the proxy must forget older homes.</param>
internal sealed record PinQuestion(IReadOnlyDictionary<string, string> Pins, bool IsDryRun);

/// <param name="Needed">For each user whose pin must stay: the reason.</param>
internal sealed record PinVerdict(IReadOnlyDictionary<string, string> Needed);
