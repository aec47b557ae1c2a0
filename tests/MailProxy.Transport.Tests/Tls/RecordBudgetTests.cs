using MailProxy.Transport.Tls;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MailProxy.Transport.Tests.Tls;

public sealed class RecordBudgetTests
{
    [Theory]
    [InlineData(0, 1)]
    [InlineData(2, 3)]
    [InlineData(300, 1)]
    [InlineData(300, 100_000)]
    public void Records_count_however_they_are_cut(int length, int piece)
    {
        var (budget, time) = (default(RecordBudget), new FakeTimeProvider());
        budget.EndHandshake();
        byte[] record = [21, 3, 3, (byte)(length >> 8), (byte)(length & 255), .. new byte[length]];
        foreach (var octets in Enumerable.Repeat(record, 257).SelectMany(one => one).SkipLast(1).Chunk(piece))
        {
            budget.Received(octets);
            Assert.True(budget.MayReceive(time));
        }

        budget.Received([0]);
        Assert.False(budget.MayReceive(time));
    }
}
