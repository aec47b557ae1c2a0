using MailProxy.Proxy.Relay;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MailProxy.Proxy.Tests.Relay;

public sealed class PartialDeliveriesTests
{
    private const string Sender = "me@example.net";
    private const string Alice = "alice@example.org";
    private const string Bob = "bob@example.org";

    private static readonly byte[] First = [1, 2], Second = [3, 4];

    private readonly FakeTimeProvider _time = new();

    [Fact]
    public void A_delivery_is_remembered_until_the_sender_gets_a_final_answer()
    {
        var deliveries = new PartialDeliveries(_time);
        Assert.True(deliveries.IsEmpty);
        deliveries.Remember(Sender, First, [Alice, Bob]);
        deliveries.Remember(Sender, Second, [Bob]);
        Assert.True(deliveries.Has(Sender, First, Alice) && deliveries.Has(Sender, First, Bob) && deliveries.Has(Sender, Second, Bob));
        Assert.False(deliveries.Has(Sender, Second, Alice) || deliveries.Has("other@example.net", First, Alice));
        deliveries.Forget(Sender, First, [Alice, Bob]);
        Assert.False(deliveries.Has(Sender, First, Alice));
        Assert.False(deliveries.IsEmpty);
        deliveries.Forget(Sender, Second, [Bob]);
        Assert.True(deliveries.IsEmpty);
    }

    [Fact]
    public void Mailboxes_with_the_same_messages_are_one_group()
    {
        var deliveries = new PartialDeliveries(_time);
        deliveries.Remember(Sender, First, [Alice, Bob]);
        Assert.Equal(deliveries.GroupOf(Sender, Alice), deliveries.GroupOf(Sender, Bob));
        Assert.NotEmpty(deliveries.GroupOf(Sender, Alice));
        Assert.Empty(deliveries.GroupOf(Sender, "carl@example.org") + deliveries.GroupOf("other@example.net", Alice));
        deliveries.Remember(Sender, Second, [Bob]);
        Assert.NotEqual(deliveries.GroupOf(Sender, Alice), deliveries.GroupOf(Sender, Bob));
    }

    [Fact]
    public void An_entry_is_kept_for_a_day_after_the_last_attempt()
    {
        var deliveries = new PartialDeliveries(_time);
        deliveries.Remember(Sender, First, [Alice]);
        deliveries.Separate(Sender, [Bob]);
        _time.Advance(TimeSpan.FromHours(20));
        deliveries.Remember(Sender, First, [Alice]);
        _time.Advance(TimeSpan.FromHours(20));
        Assert.True(deliveries.Has(Sender, First, Alice));
        Assert.False(deliveries.IsSeparate(Sender, Bob));
        _time.Advance(TimeSpan.FromHours(20));
        Assert.False(deliveries.Has(Sender, First, Alice));

        // The expired entry is also removed from memory.
        deliveries.Remember(Sender, Second, [Alice]);
        deliveries.Forget(Sender, Second, [Alice]);
        Assert.True(deliveries.IsEmpty);
    }

    [Fact]
    public void A_mailbox_stays_separate_until_its_sender_gets_the_verdict()
    {
        var deliveries = new PartialDeliveries(_time);
        deliveries.Separate(Sender, [Bob]);
        Assert.True(deliveries.IsSeparate(Sender, Bob));
        Assert.Empty(deliveries.GroupOf(Sender, Bob));
        deliveries.Join(Sender, [Bob]);
        Assert.True(deliveries.IsEmpty);
    }
}
