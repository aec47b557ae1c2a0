using MailProxy.Transport.Serving;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MailProxy.Transport.Tests.Serving;

public sealed class DescriptorShortageTests
{
    private readonly FakeTimeProvider _time = new();

    [Fact]
    public void A_shortage_lasts_until_there_is_room_and_balancers_have_noticed_it()
    {
        var hasRoom = false;
        var shortage = new DescriptorShortage(_time, () => hasRoom);
        Assert.False(shortage.IsOn);
        shortage.Cut();
        Assert.True(shortage.IsOn);
        _time.Advance(TimeSpan.FromMinutes(1));
        Assert.True(shortage.IsOn);
        hasRoom = true;
        Assert.False(shortage.IsOn);

        // Descriptors that are free for only a moment do not end the shortage.
        shortage.Cut();
        Assert.True(shortage.IsOn);
        _time.Advance(TimeSpan.FromSeconds(4));
        Assert.True(shortage.IsOn);
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.False(shortage.IsOn);
        hasRoom = false;
        Assert.False(shortage.IsOn);
    }
}
