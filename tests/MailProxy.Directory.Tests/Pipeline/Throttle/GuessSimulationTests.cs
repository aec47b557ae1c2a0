using MailProxy.Testing;
using Xunit;

namespace MailProxy.Directory.Tests.Pipeline.Throttle;

/// <summary>
/// Checks that the throttle's default settings distinguish an office from an attacker, on a node that has seen no logins yet. The random numbers are seeded,
/// and the clock is simulated.
/// </summary>
public sealed class GuessSimulationTests
{
    private const string Office = "192.0.2.1";
    private const int Minute = 60;
    private const int Hour = 3_600;

    private readonly RecordingLogger _log = new();

    [Theory]
    [InlineData(5)]
    [InlineData(30)]
    [InlineData(60)]
    public async Task Old_passwords_of_some_users_do_not_delay_others_in_the_same_office(int percentOfOldPasswords)
    {
        var random = new Random(percentOfOldPasswords);
        await using var node = new GuessSimulation(_log);
        var rightOnes = new List<(string User, AuthenticationOutcome Outcome, double Seconds)>();
        for (var number = 0; number < 300; number++)
        {
            var user = $"user{number}";
            node.Passwords[user] = $"right {number}";

            // The user's phone starts first, and logs in every minute all morning.
            var phone = random.Next(100) < percentOfOldPasswords ? $"old {number}" : node.Passwords[user];
            for (var at = random.NextDouble() * Minute; at < 4 * Hour; at += Minute)
            {
                node.At(at, () => TryAsync(user, phone));
            }

            // The user arrives between eight and nine o'clock.
            var arrives = Hour * (1 + random.NextDouble());
            var mistypes = random.Next(100) < 2 ? 1 + random.Next(2) : 0;
            for (var typo = 0; typo < mistypes; typo++)
            {
                var wrong = $"rihgt {number}{typo}";
                node.At(arrives, () => TryAsync(user, wrong));
                arrives += 5 + (random.NextDouble() * 10);
            }

            for (var again = arrives; again < 4 * Hour; again += 20 * Minute)
            {
                node.At(again, () => TryAsync(user, node.Passwords[user]));
            }
        }

        await node.RunAsync();
        Assert.True(rightOnes.Count > 300 * 9);
        Assert.DoesNotContain(rightOnes, one => one.Outcome != AuthenticationOutcome.Authenticated || one.Seconds > 1);
        Assert.Empty(_log.Entries);

        async Task TryAsync(string user, string password)
        {
            var (outcome, seconds) = await node.LogInAsync(user, password, Office);
            if (password == node.Passwords[user])
            {
                rightOnes.Add((user, outcome, seconds));
            }
        }
    }

    [Fact]
    public async Task After_a_restart_all_users_can_log_in_within_a_second()
    {
        await using var node = new GuessSimulation(_log, TimeSpan.FromMilliseconds(200));
        var all = new List<(AuthenticationOutcome Outcome, double Seconds)>();
        for (var number = 0; number < 300; number++)
        {
            var user = $"user{number}";
            node.Passwords[user] = "right";
            for (var program = 0; program < 5; program++)
            {
                node.At(1, async () => all.Add(await node.LogInAsync(user, "right", Office)));
            }
        }

        await node.RunAsync();
        Assert.Equal(1_500, all.Count);
        Assert.DoesNotContain(all, one => one.Outcome != AuthenticationOutcome.Authenticated || one.Seconds > 1);
    }

    [Theory]
    [InlineData("user by user")]
    [InlineData("password by password")]
    [InlineData("shuffled")]
    public async Task Trying_common_passwords_for_many_users_is_slowed_and_logged(string order)
    {
        await using var node = new GuessSimulation(_log);
        var random = new Random(11);
        for (var user = 0; user < 1_000; user++)
        {
            // Some users really have one of the guessed passwords, and some of the guessed names do not exist.
            node.Passwords[$"user{user + 50}"] = random.Next(100) < 2 ? $"common {random.Next(100)}" : $"right {user}";
        }

        var guesses = Enumerable.Range(0, 100_000).Select(number => (User: $"user{number / 100}", Password: $"common {number % 100}")).ToArray();
        if (order == "shuffled")
        {
            random.Shuffle(guesses);
        }
        else if (order == "password by password")
        {
            guesses = [.. guesses.OrderBy(guess => guess.Password, StringComparer.Ordinal)];
        }

        // Five attempts a second for two hours, without waiting for answers.
        for (var number = 0; number < 2 * Hour * 5; number++)
        {
            var (user, password) = guesses[number];
            node.At(number / 5.0, () => node.LogInAsync(user, password, "198.51.100.7"));
        }

        await node.RunAsync();
        Assert.InRange(node.MostComparedInAnHour(), 50, 199);
        Assert.All(_log.Entries, entry => Assert.StartsWith("Passwords are guessed from 198.51.100.7: ", entry.Text, StringComparison.Ordinal));
        Assert.InRange(_log.Entries.Count, 1, 9);
    }

    [Fact]
    public async Task Guessing_one_user_after_the_other_is_slowed_too()
    {
        await using var node = new GuessSimulation(_log);
        foreach (var connection in Enumerable.Range(0, 20))
        {
            node.At(connection, async () =>
            {
                for (var number = 0; node.Now < 2 * Hour; number++)
                {
                    var (_, seconds) = await node.LogInAsync($"user{connection + (20 * (number / 100))}", $"common {number % 100}", "198.51.100.7");
                    await node.PauseAsync(seconds < 1 ? 2 : 0.1);
                }
            });
        }

        await node.RunAsync();
        Assert.InRange(node.MostComparedInAnHour(), 50, 199);
    }

    [Theory]
    [InlineData(60)]
    [InlineData(300)]
    public async Task A_user_attacked_from_a_thousand_addresses_can_log_in_at_home_at_once_and_elsewhere_soon(int secondsBetweenGuesses)
    {
        await using var node = new GuessSimulation(_log);
        node.Passwords["alice"] = "right";
        string[] usual = ["192.0.2.1", "2001:db8::1", "203.0.113.5"];
        var (fromHome, fromNew) = (new List<(AuthenticationOutcome Outcome, double Seconds)>(), new List<(AuthenticationOutcome Outcome, double Seconds)>());
        for (var second = 0; second < 1.5 * Hour; second += 5 * Minute)
        {
            foreach (var home in usual)
            {
                node.At(second, async () => fromHome.Add(await node.LogInAsync("alice", "right", home)));
            }
        }

        for (var number = 0; number < 9; number++)
        {
            var place = $"203.0.113.{100 + number}";
            node.At((10 * Minute) + (number * 8.5 * Minute), async () => fromNew.Add(await node.LogInAsync("alice", "right", place)));
        }

        var random = new Random(5);
        var guesses = 0;
        for (var bot = 0; bot < 1_000; bot++)
        {
            var from = $"10.0.{bot / 250}.{bot % 250}";
            for (var second = 1 + (random.NextDouble() * secondsBetweenGuesses); second < 1.5 * Hour; second += secondsBetweenGuesses)
            {
                node.At(second, () => node.LogInAsync("alice", $"guess {guesses++}", from));
            }
        }

        await node.RunAsync();
        Assert.InRange(node.MostComparedInAnHour(), 100, 499);
        Assert.DoesNotContain(fromHome, one => one.Outcome != AuthenticationOutcome.Authenticated || one.Seconds > 0);
        Assert.Equal(9, fromNew.Count);
        Assert.DoesNotContain(fromNew, one => one.Outcome != AuthenticationOutcome.Authenticated || one.Seconds > 20);
    }
}
