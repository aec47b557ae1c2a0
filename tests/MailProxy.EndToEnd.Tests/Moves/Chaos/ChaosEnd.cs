using MailProxy.MoveApi;
using MailProxy.Moves.Ledger;
using MailProxy.Routing.Consul;
using MailProxy.Routing.Rules;
using MailProxy.Store.Moves;

namespace MailProxy.EndToEnd.Tests.Moves.Chaos;

/// <summary>The final check of every user, after all activity has stopped.</summary>
internal sealed class ChaosEnd(ChaosCluster cluster, IReadOnlyList<ChaosUser> users, ChaosJournal journal)
{
    /// <summary>Asks stores, Consul and proxies about every user.</summary>
    public async Task CheckAsync()
    {
        using var ledger = new MoveLedger(new ConsulOptions { Address = cluster.Consul.Authority }, TimeProvider.System);
        using var one = Client(0);
        using var two = Client(1);
        using var three = Client(2);
        var visits = new LastVisits(cluster, journal);
        StoreMoveClient[] stores = [new(one), new(two), new(three)];
        foreach (var user in users)
        {
            var pin = await ledger.PinAsync(user.Name, CancellationToken.None);
            var home = pin?.Store ?? user.FirstHome;
            journal.Note(user.Name, $"END {pin?.ToString() ?? "no pin"}");
            if (pin is { State: not MailProxy.Routing.Rules.PinState.Active } or { Move: not null })
            {
                journal.Violate(user.Name, $"the pin is {pin}");
            }

            foreach (var store in stores)
            {
                CheckStore(user, home, await store.GetAsync(user.Name, CancellationToken.None));
            }

            await visits.CheckAsync(user);
        }
    }

    private void CheckStore(ChaosUser user, string home, UserMoveState state)
    {
        journal.Note(user.Name, $"END {state}");
        var serves = state is { Serving: UserServing.Serving, Staged: null };
        if (state.Store == home ? !serves : state.Serving == UserServing.Held || (serves && state.HasMail))
        {
            journal.Violate(user.Name, $"the home is {home}, and this is how a store serves: {state}");
        }

        if (state.Staged is not null)
        {
            journal.Count("staged copies that nobody dropped");
        }
    }

    private HttpClient Client(int store)
    {
        var client = PullClients.Create(PullClients.ClientOptions(cluster.Authority.Client("proxy"), cluster.Authority.Authorities), 2);
        client.BaseAddress = new Uri($"https://localhost:{cluster.StoreHttpPort(store)}/");
        return client;
    }
}
