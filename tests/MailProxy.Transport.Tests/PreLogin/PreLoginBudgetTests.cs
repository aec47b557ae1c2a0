using System.Net;
using MailProxy.Testing;
using MailProxy.Transport.PreLogin;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MailProxy.Transport.Tests.PreLogin;

public sealed class PreLoginBudgetTests : IDisposable
{
    private const int KB = 1024;
    private const int MB = 1024 * KB;
    private const string Balancer = "192.0.2.100";

    private readonly FakeTimeProvider _time = new();
    private readonly RecordingLogger _log = new();
    private readonly PreLoginBudget _budget;
    private readonly PreLoginListener _imap;
    private readonly PreLoginListener _mx;

    public PreLoginBudgetTests()
    {
        _budget = new PreLoginBudget(8 * MB, _time);
        _imap = _budget.AddListener(() => At("192.0.2.200"), peer => At(Balancer).Equals(peer), _log);
        _mx = _budget.AddListener(() => At("192.0.2.201"), null, _log);
    }

    public void Dispose()
    {
        _imap.Dispose();
        _mx.Dispose();
        _budget.Dispose();
    }

    [Theory]
    [InlineData(96, 8)]
    [InlineData(192, 32)]
    [InlineData(384, 96)]
    [InlineData(16_384, 4_096)]
    public void The_budget_follows_the_memory_of_the_process(long heap, long budget) => Assert.Equal(budget * MB, PreLoginBudget.LimitFor(heap * MB));

    [Fact]
    public void The_source_that_holds_most_on_all_listeners_loses_its_oldest_connection()
    {
        var other = Enter(_imap, "192.0.2.1", 3 * MB);
        Client[] flood = [Enter(_imap, "192.0.2.2", 2 * MB), Enter(_mx, "192.0.2.2", 2 * MB)];
        Assert.DoesNotContain(flood, client => client.IsEvicted);

        var user = Enter(_imap, "192.0.2.3", MB);

        Assert.Equal([false, true, false, false], new[] { other, flood[0], flood[1], user }.Select(client => client.IsEvicted));
    }

    [Fact]
    public void A_handshake_outlasts_silent_connections_of_many_addresses_that_each_hold_less()
    {
        var flood = Enumerable.Range(0, 680).Select(number => Enter(_imap, $"10.0.{number / 250}.{number % 250}")).ToList();

        var user = Enter(_imap, "192.0.2.1", 72 * KB);

        Assert.False(user.IsEvicted);
        Assert.Equal(flood.Take(5), flood.Where(client => client.IsEvicted));
    }

    [Fact]
    public void A_slow_user_outlasts_addresses_that_come_again_after_an_eviction()
    {
        Flood(rounds: 2);
        var user = Enter(_imap, "192.0.2.1", 72 * KB);

        Flood(rounds: 5);

        Assert.False(user.IsEvicted);

        void Flood(int rounds)
        {
            for (var number = 0; number < rounds * 1_000; number++)
            {
                Enter(_imap, $"10.0.{number % 1_000 / 250}.{number % 250}", 72 * KB);
            }
        }
    }

    [Fact]
    public void A_load_balancer_is_no_source_but_its_clients_are()
    {
        var waiting = Enumerable.Range(0, 300).Select(_ => Enter(_imap, Balancer)).ToList();
        Client[] flood = [Enter(_imap, Balancer, MB), Enter(_imap, Balancer, MB)];
        Array.ForEach(flood, client => client.Charge.SpeakFor(At("198.51.100.1")));
        var single = Enter(_imap, "192.0.2.1", 1_500 * KB);

        Enter(_imap, "192.0.2.2", 600 * KB);
        Enter(_imap, "192.0.2.3", 600 * KB);

        Assert.Equal([flood[0]], waiting.Concat(flood).Append(single).Where(client => client.IsEvicted));
    }

    [Fact]
    public void After_its_login_a_connection_takes_nothing()
    {
        var user = Enter(_imap, "192.0.2.1", 7 * MB);
        user.Charge.Dispose();
        user.Charge.Set(MemoryUse.Buffers, 100 * MB);
        _budget.EvictAll();

        Assert.Equal((0, false), (_budget.Used, user.IsEvicted));
    }

    [Fact]
    public void A_protected_step_is_not_cut_and_cannot_take_the_memory_of_logins()
    {
        var (first, second, small) = (Enter(_mx, "192.0.2.1", 4_000 * KB), Enter(_mx, "192.0.2.1", MB), Enter(_mx, "192.0.2.2", 100 * KB));

        Assert.Equal([true, false, true], new[] { first, second, small }.Select(client => client.Charge.TryProtect()));
        Assert.True(second.IsEvicted);
        small.Charge.Renew();
        _budget.EvictAll();
        Assert.Equal((false, true), (first.IsEvicted, small.IsEvicted));
    }

    [Fact]
    public void A_flood_gets_no_memory_while_its_evicted_connections_have_not_ended()
    {
        Client[] flood = [.. Enumerable.Range(0, 30).Select(_ => Enter(_imap, "10.0.0.1", 500 * KB))];
        Assert.True(flood[^1].IsEvicted);
        Assert.False(Enter(_imap, "192.0.2.1", 300 * KB).IsEvicted);

        Array.ForEach([.. flood.Where(client => client.IsEvicted)], client => client.Charge.Dispose());

        Assert.False(Enter(_imap, "10.0.0.1", 500 * KB).IsEvicted);
    }

    [Fact]
    public void A_connection_that_wants_as_many_megabytes_as_the_largest_does_not_get_them_in_exchange()
    {
        Client[] flood = [.. Enumerable.Range(0, 3).Select(number => Enter(_imap, $"10.0.0.{number}", 3 * MB))];

        Assert.Equal([false, false, true], flood.Select(client => client.IsEvicted));
    }

    [Fact]
    public async Task An_evicted_session_is_told_and_is_aborted_if_it_does_not_end()
    {
        var (slow, quick) = (Enter(_imap, "192.0.2.1"), Enter(_imap, "192.0.2.2"));
        _budget.EvictAll();
        await Eventually.TrueAsync(() => slow.IsTold && quick.IsTold);
        quick.Charge.Dispose();
        Assert.False(slow.IsAborted);

        _time.Advance(TimeSpan.FromSeconds(1));

        await Eventually.TrueAsync(() => slow.IsAborted);
        Assert.False(quick.IsAborted);
        Assert.Contains("used up their 8 MB", Assert.Single(_log.Entries).Text, StringComparison.Ordinal);
    }

    [Fact]
    public void At_a_full_listener_a_source_with_many_connections_gives_way_to_others_but_not_to_itself()
    {
        var elsewhere = Enter(_mx, "192.0.2.1");
        Client[] flood = [.. Enumerable.Range(0, 8).Select(_ => Enter(_imap, "192.0.2.1"))];

        Assert.False(_imap.TryEvictFor(At("192.0.2.1")));
        Assert.True(_imap.TryEvictFor(At("192.0.2.2")));
        Assert.False(_imap.TryEvictFor(At("192.0.2.3")));
        Assert.Equal([flood[0]], flood.Append(elsewhere).Where(client => client.IsEvicted));
    }

    [Fact]
    public void At_a_full_listener_a_connection_that_lingers_gives_way_but_a_message_does_not()
    {
        var (sender, silent) = (Enter(_mx, "192.0.2.1"), Enter(_mx, "192.0.2.2"));
        sender.Charge.Set(MemoryUse.Mail, KB);
        Assert.False(_mx.TryEvictFor(At("192.0.2.3")));

        _time.Advance(TimeSpan.FromSeconds(6));

        Assert.True(_mx.TryEvictFor(At("192.0.2.3")));
        Assert.False(_mx.TryEvictFor(At("192.0.2.3")));
        Assert.Equal((false, true), (sender.IsEvicted, silent.IsEvicted));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Whatever_connections_do_the_sum_is_right_and_within_the_budget(int seed)
    {
        var (random, open) = (new Random(seed), new List<Client>());
        for (var step = 0; step < 5_000; step++)
        {
            var address = random.Next(5) == 0 ? Balancer : $"10.0.0.{random.Next(20)}";
            open.Add(Enter(random.Next(2) == 0 ? _imap : _mx, address));
            var client = open[random.Next(open.Count)];
            switch (random.Next(6))
            {
                case 0:
                    client.Charge.Dispose();
                    open.Remove(client);
                    break;
                case 1:
                    client.Charge.SpeakFor(At(address));
                    break;
                case 2:
                    client.Charge.TryProtect();
                    break;
                default:
                    client.Charge.Renew();
                    client.Charge.Set((MemoryUse)random.Next(1, 5), random.Next(1 << random.Next(21)));
                    break;
            }

            var counted = open.Where(one => !one.IsEvicted).Sum(one => one.Charge.Bytes);
            Assert.Equal(counted, _budget.Used);
            Assert.InRange(counted, 0, _budget.Limit);
            open.RemoveAll(one => one.IsEvicted && random.Next(3) == 0 && Ends(one));
        }

        open.ForEach(client => client.Charge.Dispose());
        Assert.Equal(0, _budget.Used);

        static bool Ends(Client client)
        {
            client.Charge.Dispose();
            return true;
        }
    }

    [Fact]
    public void Garbage_is_collected_only_when_a_large_heap_has_grown()
    {
        var (heap, live, collections) = (2L * MB, 3L * MB, 0);
        var garbage = new GarbageLimit(MB, () => heap, () => (heap, collections) = (live, collections + 1));
        garbage.Add(MB);
        heap = 4 * MB;
        garbage.Add(KB);
        Assert.Equal(0, collections);

        garbage.Add(MB);
        heap += 100 * KB;
        garbage.Add(MB);
        Assert.Equal(1, collections);

        heap += MB;
        garbage.Add(MB);
        Assert.Equal(2, collections);
    }

    private static IPEndPoint At(string address) => new(IPAddress.Parse(address), 1);

    private static Client Enter(PreLoginListener listener, string address, int bytes = 0)
    {
        var client = new Client { RemoteEndPoint = At(address) };
        client.Charge = listener.Enter(client);
        client.Charge.Tell(client);
        client.Charge.Set(MemoryUse.Tls, bytes);
        return client;
    }

    private sealed class Client : DefaultConnectionContext, IEvictable
    {
        public PreLoginCharge Charge { get; set; } = null!;

        public bool IsEvicted => Charge.IsEvicted;

        public bool IsTold { get; private set; }

        public bool IsAborted { get; private set; }

        public void OnEvicted() => IsTold = true;

        public override void Abort(ConnectionAbortedException abortReason) => IsAborted = true;
    }
}
