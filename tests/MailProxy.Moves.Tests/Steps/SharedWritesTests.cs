using MailProxy.Moves.Ledger;
using MailProxy.Routing.Consul.Client;
using MailProxy.Routing.Consul.Client.Model;
using MailProxy.Routing.Tests;
using MailProxy.Routing.Tests.Membership;
using Microsoft.Extensions.Time.Testing;

namespace MailProxy.Moves.Tests.Steps;

public sealed class SharedWritesTests
{
    [Fact]
    public async Task Writes_share_a_transaction_and_one_that_fails_does_not_stop_the_others()
    {
        await using var cluster = await RunningCluster.StartAsync();
        var counter = new CountingHandler();
        using var consul = new ConsulClient(cluster.Options, counter, TimeProvider.System);

        // The clock stands still, so nothing is sent until all ten have come.
        var writes = new SharedWrites(consul.Txn, () => 10, new FakeTimeProvider());
        var errors = await Task.WhenAll(Enumerable.Range(0, 10).Select(number => writes.ApplyAsync(
            [new TxnKvOperation { Verb = "set", Key = $"k/{number}", Value = [1] }, new() { Verb = "get", Key = number == 7 ? "missing" : $"k/{number}" }], default)));

        Assert.Equal(1, Assert.Single(errors[7]).OpIndex);
        Assert.Equal(9, errors.Count(own => own.Count == 0));
        Assert.Equal(2, counter.All);
        var written = (await cluster.Consul.Kv.ListAsync("k/", default, default)).Value;
        Assert.Equal("0 1 2 3 4 5 6 8 9", string.Join(' ', written.Select(pair => pair.Key[2..])));
        Assert.Single(written.DistinctBy(pair => pair.ModifyIndex));
    }

    [Fact]
    public async Task Of_moves_that_share_a_session_one_can_be_given_up_and_taken_over()
    {
        await using var moves = await MoveCluster.StartAsync();
        var (first, second) = (MoveCluster.NewMove(), MoveCluster.NewMove() with { User = "bob@example.org" });
        await using var going = await moves.Ledger.BeginAsync(first, default);
        await using (await moves.Ledger.BeginAsync(second, default))
        {
            Assert.Equal(await moves.SessionOfAsync($"mailproxy/moves/{first.Id}"), await moves.SessionOfAsync($"mailproxy/moves/{second.Id}"));
        }

        Assert.NotNull(await moves.SessionOfAsync($"mailproxy/moves/{first.Id}"));
        await using var taken = await moves.Ledger.TakeOverAsync(second.Id, "op@two", default);
        Assert.Equal("bob@example.org", taken.Move.User);
    }

    [Fact]
    public async Task A_shared_read_never_answers_with_what_it_read_before_the_question()
    {
        var (reads, begun, goOn) = (0, new TaskCompletionSource(), new TaskCompletionSource());
        var shared = new SharedRead<int>(
            async () =>
            {
                var number = Interlocked.Increment(ref reads);
                begun.TrySetResult();
                await goOn.Task;
                return number;
            },
            TimeProvider.System);
        var early = shared.ReadAsync(default);
        await begun.Task;
        var all = Task.WhenAll(early, shared.ReadAsync(default), shared.ReadAsync(default));
        goOn.SetResult();
        Assert.Equal("1 2 2", string.Join(' ', await all));
    }
}
