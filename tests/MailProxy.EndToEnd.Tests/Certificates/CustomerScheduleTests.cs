using MailProxy.Certificates.Acme.Customers;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Certificates;

public sealed class CustomerScheduleTests
{
    private static readonly DateTimeOffset Issued = DateTimeOffset.UnixEpoch;

    [Fact]
    public void Certificates_of_one_day_are_renewed_over_two_weeks()
    {
        var days = Enumerable.Range(0, 1_500).CountBy(number => (CustomerSchedule.DueOf(StateOf($"d{number}.example"), null) - Issued).Days).ToList();

        Assert.Equal(Enumerable.Range(45, 15), days.Select(day => day.Key).Order());
        Assert.All(days, day => Assert.InRange(day.Value, 50, 150));
    }

    [Theory]
    [InlineData("a b", "a b", 10, 0, "")]
    [InlineData("a b c", "a b", 10, 0, "")]
    [InlineData("a b c", "a b c", 10, 0, "a b c")]
    [InlineData("a b", "a b", 61, 0, "a b")]
    [InlineData("a b", "a", 61, 0, "")]
    [InlineData("a b", "a", 76, 0, "a")]
    [InlineData("a b c", "a b c", 61, 1, "a b")]
    public void One_name_with_a_fault_costs_the_others_nothing(string wanted, string leading, int day, int failures, string ordered)
    {
        var state = StateOf("a") with { Failures = failures };

        var names = CustomerSchedule.NamesToOrder(state, wanted.Split(' '), leading.Split(' '), isDue: day > 60, Issued.AddDays(day));

        Assert.Equal(ordered, string.Join(' ', names));
    }

    private static CustomerState StateOf(string customer) =>
        new(customer) { Pem = "", Names = ["a", "b"], ValidFrom = Issued, ValidUntil = Issued.AddDays(90), Received = Issued };
}
