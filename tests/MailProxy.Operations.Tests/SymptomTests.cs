using System.Net;
using MailProxy.Proxy.Attempts;
using MailProxy.Proxy.Failures;
using MailProxy.Proxy.Symptoms;

namespace MailProxy.Operations.Tests;

public sealed class SymptomTests : IAsyncDisposable
{
    private const int Users = 40;
    private const int StepsOfAMinute = 6;

    private static readonly OutcomeCode TlsFailed = OutcomeCodes.Of(ProxyFailure.ClientTlsFailed);
    private static readonly OutcomeCode BadCredentials = OutcomeCodes.Of(ProxyFailure.BadCredentials);

    private readonly WatchedProxy _proxy = new();
    private int _turn;

    public static TheoryData<string, AttemptKind> EachCodeOfEachKind => new(
        from code in OutcomeCodes.All
        where code.Weight != OutcomeWeight.None
        from kind in Enum.GetValues<AttemptKind>()
        select (code.Name, kind));

    public static TheoryData<int, bool> EachOnset => new(
        from early in Enumerable.Range(1, 30)
        from isWebmail in (bool[])[false, true]
        select (early, isWebmail));

    public static TheoryData<int> EachTurnOfTwenty => new(Enumerable.Range(0, 20));

    private SymptomWatch Watch => _proxy.Node.Traffic.Symptoms;

    public ValueTask DisposeAsync() => _proxy.DisposeAsync();

    [Theory]
    [MemberData(nameof(EachCodeOfEachKind))]
    public void Each_failure_that_replaces_the_successes_is_named_within_a_minute(string name, AttemptKind kind)
    {
        var code = OutcomeCodes.All.Single(one => one.Name == name);
        Run(10 * StepsOfAMinute, 10, user => Watch.Succeeded(AttemptOf(kind, user)));
        Assert.Equal("", _proxy.Kinds());

        Run(StepsOfAMinute, 10, user => Watch.Failed(AttemptOf(kind, user), code, "why"));
        var status = ProblemListTests.StatusOf([ProblemListTests.Proxy("p", [.. _proxy.Finder.Find()])]);
        Assert.Equal(Severity.Critical, status.State);
        Assert.Contains($"most with {name} (the last: why)", Assert.Single(status.Problems).Detail, StringComparison.Ordinal);

        Run(2, 10, user => Watch.Succeeded(AttemptOf(kind, user)));
        Assert.Equal("", _proxy.Kinds());
    }

    [Fact]
    public void Only_what_an_operator_has_ordered_counts_for_nobody() => Assert.Equal(
        ["draining", "user_moved", "ended_by_operator", "session_expired"],
        OutcomeCodes.All.Where(code => code.Weight == OutcomeWeight.None).Select(code => code.Name));

    [Fact]
    public void Failures_from_a_new_address_count_if_they_replace_the_successes()
    {
        Run(1, Users, Login);
        Run(StepsOfAMinute, 30, _ => Watch.Failed(ConnectionFrom(9999), TlsFailed, ""));
        Assert.Equal("listener_failing", _proxy.Kinds());
    }

    [Fact]
    public void So_do_those_that_replace_half_of_them()
    {
        Run(StepsOfAMinute, 30, Login);
        Run(StepsOfAMinute, 30, user => (user % 2 == 0 ? Login : (Action<int>)FailAtNewAddress)(user));
        Assert.Equal("listener_failing", _proxy.Kinds());

        void FailAtNewAddress(int user) => Watch.Failed(ConnectionFrom(9999), TlsFailed, "");
    }

    [Fact]
    public void One_sender_shows_a_fault_that_begins_just_after_the_first_mail()
    {
        Attempt Mail(int user) => AttemptOf(AttemptKind.IncomingMail, user) with { Client = AddressOf(0) };
        Enumerable.Range(0, 20).ToList().ForEach(user => Watch.Succeeded(Mail(user)));
        Run(StepsOfAMinute, 30, user => Watch.Failed(Mail(user), OutcomeCodes.StoreRefusedMail, ""));
        Assert.Equal("store_failing", _proxy.Kinds());
    }

    [Theory]
    [MemberData(nameof(EachOnset))]
    public void A_fault_is_named_wherever_in_the_first_step_it_begins(int early, bool isWebmail)
    {
        var code = isWebmail ? OutcomeCodes.ConnectionLimit : TlsFailed;
        int AddressNumberOf(int turn) => isWebmail ? 0 : turn % 20;
        for (var turn = 0; turn < 40; turn++)
        {
            Watch.Succeeded(AttemptOf(AttemptKind.Login, turn % 20) with { Client = AddressOf(AddressNumberOf(turn)) });
        }

        // Three attempts per second, for a minute. Unlike in Run, each has a time of its own.
        for (var turn = 1; turn <= 180; turn++)
        {
            _proxy.Pass(1.0 / 3);
            Watch.Failed(ConnectionFrom(AddressNumberOf(turn)), code, "");
            if (turn % 30 == early % 30)
            {
                Watch.EndStep(new());
            }
        }

        Assert.Equal("listener_failing", _proxy.Kinds());
    }

    [Fact]
    public void A_fault_of_a_fifth_of_the_users_is_named()
    {
        Run(StepsOfAMinute, 30, Login);
        Run(StepsOfAMinute, 30, user => LoginUnless(user % 5 == 0, user, TlsFailed));
        Assert.Equal("listener_failing", _proxy.Kinds());
    }

    [Fact]
    public void A_fifth_of_the_users_whose_accounts_have_gone_is_named()
    {
        Run(StepsOfAMinute, 30, Login);
        Run(StepsOfAMinute, 30, user => LoginUnless(user % 5 == 0, user, BadCredentials));
        Assert.Equal("regular_users_refused", _proxy.Kinds());
    }

    [Theory]
    [MemberData(nameof(EachTurnOfTwenty))]
    public void So_is_a_third_of_twenty_users_soon_after_the_start(int offset)
    {
        // One login per second. The first step begins before the first client comes.
        for (var turn = -offset; turn < 110; turn++)
        {
            if (turn >= 0)
            {
                LoginUnless(turn >= 40 && turn % 20 >= 13, turn % 20, BadCredentials);
            }

            _proxy.Pass(1);
            if ((turn + offset) % 10 == 9)
            {
                Watch.EndStep(new());
            }
        }

        Assert.Equal("regular_users_refused", _proxy.Kinds());
    }

    [Theory]
    [InlineData(true, "listener_failing")]
    [InlineData(false, "")]
    public void Sessions_without_a_goodbye_are_a_problem_if_their_clients_used_to_say_it(bool usedTo, string kinds)
    {
        Run(StepsOfAMinute, 30, user => Watch.Succeeded(AttemptOf(AttemptKind.Session, user) with { HasGoodbye = usedTo }));
        Run(StepsOfAMinute, 30, user => Watch.Succeeded(AttemptOf(AttemptKind.Session, user) with { HasGoodbye = false }));
        Assert.Equal(kinds, _proxy.Kinds());
    }

    [Fact]
    public void A_webmail_server_at_its_limit_is_many_users_although_some_get_in()
    {
        void ByWebmail(int user) => Watch.Succeeded(AttemptOf(AttemptKind.Login, user) with { Client = AddressOf(0) });
        Run(StepsOfAMinute, 30, ByWebmail);
        Run(StepsOfAMinute, 30, user =>
        {
            if (user % 4 == 0)
            {
                Watch.Failed(ConnectionFrom(0), OutcomeCodes.ConnectionLimit, "");
            }
            else
            {
                ByWebmail(user);
            }
        });
        Assert.Equal("listener_failing", _proxy.Kinds());
    }

    [Fact]
    public void A_lasting_fault_does_not_become_the_usual_and_is_seen_again_after_its_repair()
    {
        Run(10 * StepsOfAMinute, 10, Login);
        for (var round = 0; round < 2; round++)
        {
            Run(StepsOfAMinute, 10, user => Watch.Failed(ConnectionFrom(user), TlsFailed, ""));
            Assert.Equal("listener_failing", _proxy.Kinds());
            Run(24 * 60 * StepsOfAMinute, 1, user => Watch.Failed(ConnectionFrom(user), TlsFailed, ""));
            Assert.Equal("listener_failing", _proxy.Kinds());
            Run(2, 10, Login);
            Assert.Equal("", _proxy.Kinds());
        }
    }

    [Theory]
    [InlineData(AttemptKind.Login)]
    [InlineData(AttemptKind.IncomingMail)]
    public void A_fault_that_begins_in_a_quiet_night_is_named_after_some_attempts(AttemptKind kind)
    {
        Run(60 * StepsOfAMinute, 2, user => Watch.Succeeded(AttemptOf(kind, user)));
        Run(120 * StepsOfAMinute, 0, _ => { });
        for (var user = 0; user < 10; user++)
        {
            Run(20 * StepsOfAMinute, 0, _ => { });
            Run(1, 1, next => Watch.Failed(AttemptOf(kind, next), OutcomeCodes.InternalError, ""));
        }

        Assert.Equal("listener_failing", _proxy.Kinds());
    }

    [Fact]
    public void The_trouble_of_the_only_active_user_is_no_problem()
    {
        Run(10 * StepsOfAMinute, 10, _ => Login(1));
        RunQuietly(10 * StepsOfAMinute, 10, _ => LoginUnless(true, 1, BadCredentials));
        RunQuietly(10 * StepsOfAMinute, 10, _ => Watch.Failed(ConnectionFrom(1), TlsFailed, ""));
    }

    [Fact]
    public void Brute_force_is_no_problem_even_if_it_begins_when_the_users_leave()
    {
        Run(10 * StepsOfAMinute, 10, Login);
        RunQuietly(10 * StepsOfAMinute, 10, user => Watch.Failed(AttemptOf(AttemptKind.Login, user) with { Client = AddressOf(9999) }, BadCredentials, ""));
    }

    [Fact]
    public void One_old_password_does_not_keep_a_repaired_fault_going()
    {
        Run(StepsOfAMinute, 30, Login);
        Run(StepsOfAMinute, 30, user => LoginUnless(user % 5 == 0, user, TlsFailed));
        Run(2 * StepsOfAMinute, 30, user => LoginUnless(user % 5 == 0, user % 5 == 0 ? 0 : user, BadCredentials));
        Assert.Equal("", _proxy.Kinds());
    }

    [Fact]
    public void Brute_force_by_way_of_webmail_is_no_problem()
    {
        Attempt ByWebmail(int user) => AttemptOf(AttemptKind.Login, user) with { Client = AddressOf(9999) };
        Run(StepsOfAMinute, Users, user => Watch.Succeeded(ByWebmail(user)));
        RunQuietly(10 * StepsOfAMinute, Users, user =>
        {
            Login(user);
            Login(user);
            Watch.Failed(ByWebmail(user), BadCredentials, "");
        });
    }

    [Fact]
    public void Known_senders_that_fail_are_no_problem_while_the_other_mail_arrives()
    {
        Run(10 * StepsOfAMinute, 10, user => Watch.Succeeded(AttemptOf(AttemptKind.IncomingMail, user)));
        RunQuietly(10 * StepsOfAMinute, 10, user =>
        {
            Watch.Succeeded(AttemptOf(AttemptKind.IncomingMail, user % 10));
            Watch.Failed(AttemptOf(AttemptKind.IncomingMail, 10 + (user % 30)), OutcomeCodes.MilterRefused, "");
        });
    }

    [Fact]
    public void The_sessions_that_one_restart_of_a_store_ends_are_no_problem()
    {
        Run(10 * StepsOfAMinute, 10, user => Watch.Succeeded(AttemptOf(AttemptKind.Session, user)));
        RunQuietly(1, Users, user => Watch.Failed(AttemptOf(AttemptKind.Session, user), OutcomeCodes.StoreClosed, ""));
        RunQuietly(StepsOfAMinute, 10, user => Watch.Succeeded(AttemptOf(AttemptKind.Session, user)));
    }

    [Fact]
    public void After_a_restart_of_a_store_other_failures_neither_confirm_nor_keep_its_incident()
    {
        Run(10 * StepsOfAMinute, 10, user => Watch.Succeeded(AttemptOf(AttemptKind.Session, user)));
        RunQuietly(1, Users, user => Watch.Failed(AttemptOf(AttemptKind.Session, user), OutcomeCodes.StoreClosed, ""));

        // The new sessions last for minutes. Then a few of them end badly, for twenty minutes.
        RunQuietly(2 * StepsOfAMinute, 0, _ => { });
        RunQuietly(20 * StepsOfAMinute, 3, user =>
        {
            var session = AttemptOf(AttemptKind.Session, user);
            Watch.Succeeded(user < 4 ? session.Failed(OutcomeCodes.CommandRefused, "") : session);
        });
    }

    [Fact]
    public void With_little_traffic_a_partial_fault_ends_within_two_minutes_after_its_users_are_served()
    {
        Run(10 * StepsOfAMinute, 10, Login);
        Run(3 * StepsOfAMinute, 10, user => LoginUnless(user % 5 == 0, user, TlsFailed));
        Run(StepsOfAMinute * 3, 1, _ => Login(1));
        Assert.Equal("listener_failing", _proxy.Kinds());

        Run(1, 1, _ => Login(5));
        Run((2 * StepsOfAMinute) - 1, 0, _ => { });
        Assert.Equal("", _proxy.Kinds());
    }

    [Fact]
    public void A_known_cause_explains_the_symptom_also_just_after_its_end()
    {
        Run(10 * StepsOfAMinute, 10, Login);
        _proxy.Users.Unreadiness = "it is down";
        Run(StepsOfAMinute, 10, user => LoginUnless(true, user, OutcomeCodes.Of(ProxyFailure.DirectoryUnavailable)));
        Assert.Equal("directory_down", _proxy.Kinds());

        _proxy.Users.Unreadiness = null;
        RunQuietly(10 * StepsOfAMinute, 0, _ => { });
    }

    [Fact]
    public void A_million_client_addresses_take_no_memory()
    {
        Run(1, Users, Login);
        var attempts = Enumerable.Range(0, 1_000_000).Select(number => AttemptOf(AttemptKind.Login, 0) with { Client = AddressOf(number) }).ToArray();

        // The memory of successes of a small proxy makes its fixed number of pages when they are first needed.
        Array.ForEach(attempts[..10_000], attempt => Watch.Succeeded(attempt with { Listener = "other" }));
        var before = GC.GetAllocatedBytesForCurrentThread();
        foreach (var attempt in attempts)
        {
            Watch.Failed(attempt, BadCredentials, "");
            Watch.Succeeded(attempt);
        }

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 1_000_000);
    }

    [Fact]
    public void Of_a_million_known_clients_that_fail_a_thousand_are_kept()
    {
        var clients = new FailingClients(areUnauthenticated: false);
        for (var key = 0UL; key < 1_000_000; key++)
        {
            clients.Failed(new(key, key, default), TlsFailed, _proxy.Time.Start.AddTicks((long)key));
        }

        Assert.InRange(clients.Count, 500, 1_000);
    }

    private static IPEndPoint AddressOf(int number) => new(new IPAddress([10, (byte)(number >> 16), (byte)(number >> 8), (byte)number]), 1);

    private static Attempt ConnectionFrom(int number) => new(AttemptKind.Login, "listener", AddressOf(number));

    private static Attempt AttemptOf(AttemptKind kind, int user) => new(kind, "listener", AddressOf(user))
    {
        Name = $"user{user}@example.org",
        Recipient = kind is AttemptKind.IncomingMail or AttemptKind.SubmittedMail ? $"to{user}@example.org" : null,
        Store = "store-1",
        IsProven = kind is AttemptKind.SubmittedMail,
    };

    private void Login(int user) => Watch.Succeeded(AttemptOf(AttemptKind.Login, user));

    private void LoginUnless(bool fails, int user, OutcomeCode code)
    {
        if (fails)
        {
            Watch.Failed(AttemptOf(AttemptKind.Login, user), code, "");
        }
        else
        {
            Login(user);
        }
    }

    // The users take turns.
    private void Run(int steps, int attemptsInEach, Action<int> attempt)
    {
        for (var step = 0; step < steps; step++)
        {
            for (var count = 0; count < attemptsInEach; count++)
            {
                attempt(_turn++ % Users);
            }

            _proxy.Pass(10);
            Watch.EndStep(new());
        }
    }

    private void RunQuietly(int steps, int attemptsInEach, Action<int> attempt)
    {
        for (var step = 0; step < steps; step++)
        {
            Run(1, attemptsInEach, attempt);
            Assert.Equal("", _proxy.Kinds());
        }
    }
}
