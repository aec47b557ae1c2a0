using MailProxy.Proxy.Accounts;
using Xunit;

namespace MailProxy.Proxy.Tests.Sessions;

public sealed class AccountRateTests
{
    [Theory, InlineData(10), InlineData(90_000), InlineData(1_000_000)]
    public void A_round_ends_within_its_period(int users)
    {
        var rate = AccountWatch.RateFor(users, TimeSpan.FromMinutes(15));

        Assert.InRange(users / rate, 0, 12 * 60);
        Assert.InRange(rate, 100, Math.Max(100, users / 700));
    }
}
