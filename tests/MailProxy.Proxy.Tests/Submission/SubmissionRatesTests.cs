using MailProxy.Proxy.Submission;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MailProxy.Proxy.Tests.Submission;

public sealed class SubmissionRatesTests
{
    private const string Alice = "alice@example.org";

    private readonly FakeTimeProvider _time = new(new DateTimeOffset(2026, 11, 28, 12, 0, 0, TimeSpan.Zero));

    [Fact]
    public async Task The_hourly_limit_frees_up_gradually()
    {
        var rates = new SubmissionRates(null, _time);
        Assert.Equal(10, await TakenAsync(rates, Alice, 10));
        _time.Advance(TimeSpan.FromMinutes(59));
        Assert.Equal(0, await TakenAsync(rates, Alice, 10));
        Assert.Equal(10, await TakenAsync(rates, "bob@example.org", 10));

        // Half an hour into the next hour, five of the previous hour's ten messages still count.
        _time.Advance(TimeSpan.FromMinutes(31));
        Assert.Equal(5, await TakenAsync(rates, Alice, 10));
        _time.Advance(TimeSpan.FromHours(2));
        Assert.Equal(10, await TakenAsync(rates, Alice, 10));
    }

    [Fact]
    public async Task Messages_and_recipients_are_counted_separately_and_only_if_limited()
    {
        var rates = new SubmissionRates(null, _time);
        Assert.NotNull(await rates.TakeAsync(SubmissionCount.Messages, Alice, 1));
        Assert.NotNull(await rates.TakeAsync(SubmissionCount.Recipients, Alice, 1));
        Assert.Null(await rates.TakeAsync(SubmissionCount.Messages, Alice, 1));
        Assert.NotNull(await rates.TakeAsync(SubmissionCount.Messages, "bob@example.org", 0));
        Assert.Equal(2, rates.Entries);
    }

    [Fact]
    public async Task A_user_who_sent_nothing_for_two_hours_is_forgotten()
    {
        var rates = new SubmissionRates(null, _time);
        await TakenAsync(rates, Alice, 1);
        _time.Advance(TimeSpan.FromHours(2));
        await TakenAsync(rates, "bob@example.org", 1);
        Assert.Equal(1, rates.Entries);
    }

    [Theory]
    [InlineData(7L, 3)]
    [InlineData(null, 3)]
    [InlineData(0L, 0)]
    public async Task The_shared_count_applies_while_it_is_available(long? answer, int taken)
    {
        var rates = new SubmissionRates(new Answering(answer), _time);
        Assert.Equal(taken, await TakenAsync(rates, Alice, 3));

        // If the count that all proxies share refuses a message, the message does not count towards this node's own limit.
        var answers = new Queue<long?>([0, null]);
        var alone = new SubmissionRates(new Answering(null) { Before = () => Task.FromResult(answers.Dequeue()) }, _time);
        Assert.Null(await alone.TakeAsync(SubmissionCount.Messages, Alice, 1));
        Assert.NotNull(await alone.TakeAsync(SubmissionCount.Messages, Alice, 1));
    }

    [Fact]
    public async Task A_refusal_by_the_shared_count_is_subtracted_from_the_right_hour()
    {
        // The shared count refuses the first message. While that request is pending, two hours pass and a second message is accepted.
        SubmissionRates? rates = null;
        var isFirst = true;
        rates = new SubmissionRates(
            new Answering(7)
            {
                Before = async () =>
                {
                    if (isFirst)
                    {
                        isFirst = false;
                        _time.Advance(TimeSpan.FromHours(2));
                        Assert.NotNull(await rates!.TakeAsync(SubmissionCount.Messages, Alice, 2));
                        return 0;
                    }

                    return null;
                },
            },
            _time);
        Assert.Null(await rates.TakeAsync(SubmissionCount.Messages, Alice, 2));

        // The second message still counts in the current hour, so only one more is allowed.
        Assert.NotNull(await rates.TakeAsync(SubmissionCount.Messages, Alice, 2));
        Assert.Null(await rates.TakeAsync(SubmissionCount.Messages, Alice, 2));
    }

    [Theory]
    [InlineData(7L)]
    [InlineData(null)]
    public async Task A_failed_attempt_is_subtracted_wherever_it_was_counted(long? sharedHour)
    {
        var shared = new Answering(sharedHour);
        var rates = new SubmissionRates(shared, _time);
        var charge = await rates.TakeAsync(SubmissionCount.Messages, Alice, 2);
        Assert.Equal(1, await TakenAsync(rates, Alice, 2));

        rates.GiveBack(charge!.Value);

        Assert.Equal(1, await TakenAsync(rates, Alice, 2));
        Assert.Equal(sharedHour is { } hour ? [hour] : [], shared.GivenBack);
    }

    [Theory]
    [InlineData(9, 2, 3)]
    [InlineData(8, 3, 2)]
    [InlineData(7, 3, 3)]
    public void Subtracting_affects_only_its_hour(long hour, int count, int before) =>
        Assert.Equal(new HourlyCount(9, count, before), new HourlyCount(9, 3, 3).Back(hour));

    private static async Task<int> TakenAsync(SubmissionRates rates, string user, int limit)
    {
        var taken = 0;
        while (taken <= limit && await rates.TakeAsync(SubmissionCount.Messages, user, limit) is not null)
        {
            taken++;
        }

        return taken;
    }

    private sealed class Answering(long? answer) : ISharedRates
    {
        public Func<Task<long?>>? Before { get; init; }

        public List<long> GivenBack { get; } = [];

        public async ValueTask<long?> TakeAsync(SubmissionCount what, string user, int limit) => (Before is null ? null : await Before()) ?? answer;

        public void GiveBack(SubmissionCount what, string user, long hour) => GivenBack.Add(hour);
    }
}
