namespace MailProxy.Operations.Tests;

public sealed class SimulatedWeekTests
{
    private const int StepsOfADay = 8_640;

    [Theory]
    [InlineData(1, 30, 7)]
    [InlineData(2, 300, 2)]
    [InlineData(3, 3_000, 1)]
    [InlineData(4, 10_000, 0)]
    public void Nights_weekends_spam_waves_scanners_and_rolling_upgrades_raise_nothing(int seed, int users, int days) =>
        Assert.Null(FindFalseAlarm(seed, users, days));

    /// <summary>Takes some minutes. docs/develop/symptoms.md has the command, and the coincidence that raises the one alarm.</summary>
    [Fact(Explicit = true)]
    public void Of_twenty_weeks_at_most_one_has_a_false_alarm()
    {
        var alarms = Enumerable.Range(10, 20).Select(seed => FindFalseAlarm(seed, users: 30 << (seed % 10 * 3 / 4), days: 7)).OfType<string>().ToList();
        Assert.True(alarms.Count <= 1, string.Join('\n', alarms));
    }

    private static string? FindFalseAlarm(int seed, int users, int days)
    {
        var site = new SimulatedSite(seed, users);

        // Until noon of the next working day.
        for (var step = 0; step < (days * StepsOfADay) + (StepsOfADay / 2); step++)
        {
            site.RunStep();
            if (site.Symptoms is [var raised, ..])
            {
                return $"Seed {seed}, at {site.Now:ddd HH:mm:ss}: {raised}";
            }
        }

        // The noise has not made the rule blind. The smallest site needs some minutes for its attempts.
        site.FailsEachLogin = true;
        for (var step = 0; step < (users < 300 ? 60 : 6); step++)
        {
            site.RunStep();
        }

        Assert.Contains(site.Symptoms, symptom => symptom is { Subject: "imaps", Failing.Commonest.Name: "client_tls_failed" });
        return null;
    }
}
