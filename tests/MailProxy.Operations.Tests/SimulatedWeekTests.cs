namespace MailProxy.Operations.Tests;

public sealed class SimulatedWeekTests
{
    private const int StepsOfADay = 8_640;

    public static TheoryData<int, int> ManySites => new(Enumerable.Range(10, 20).Select(seed => (seed, 30 << (seed % 10 * 3 / 4))));

    [Theory]
    [InlineData(1, 30, 7)]
    [InlineData(2, 300, 2)]
    [InlineData(3, 3_000, 1)]
    [InlineData(4, 10_000, 0)]
    public void Nights_weekends_spam_waves_scanners_and_rolling_upgrades_raise_nothing(int seed, int users, int days) => Play(seed, users, days);

    /// <summary>Takes some minutes. To run it, give the tests' program: -explicit only</summary>
    [Theory(Explicit = true)]
    [MemberData(nameof(ManySites))]
    public void The_weeks_of_many_sites_raise_nothing(int seed, int users) => Play(seed, users, days: 7);

    private static void Play(int seed, int users, int days)
    {
        var site = new SimulatedSite(seed, users);

        // Until noon of the next working day.
        for (var step = 0; step < (days * StepsOfADay) + (StepsOfADay / 2); step++)
        {
            site.RunStep();
            if (site.Symptoms is [var raised, ..])
            {
                Assert.Fail($"At {site.Now:ddd HH:mm:ss}: {raised}");
            }
        }

        // The noise has not made the rule blind. The smallest site needs some minutes for its attempts.
        site.FailsEachLogin = true;
        for (var step = 0; step < (users < 300 ? 60 : 6); step++)
        {
            site.RunStep();
        }

        Assert.Contains(site.Symptoms, symptom => symptom is { Subject: "imaps", Failing.Commonest.Name: "client_tls_failed" });
    }
}
