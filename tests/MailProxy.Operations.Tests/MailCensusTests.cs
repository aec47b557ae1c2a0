using MailProxy.Moves.Room;

namespace MailProxy.Operations.Tests;

public sealed class MailCensusTests
{
    private static readonly DateTimeOffset Now = new(2027, 3, 1, 3, 0, 0, TimeSpan.Zero);

    // Mailboxes are written COUNTxBYTES.
    [Theory]
    [InlineData("100x1000", "100x0", true)]
    [InlineData("100x1000", "100x10", true)]
    [InlineData("100x1000", "60x0 40x1000", true)]
    [InlineData("100x1000", "100x400", true)]
    [InlineData("5x1000", "5x0", true)]
    [InlineData("4x1000", "4x0", false)]
    [InlineData("100x1000", "100x600", false)]
    [InlineData("100x1000", "10x1000", false)]
    [InlineData("100x1000", "100x1000 900x0", false)]
    [InlineData("10x1000 90x0", "90x0", false)]
    [InlineData("100x1000 1x300000", "100x1000 1x0", false)]
    public void Moves_new_users_and_one_large_mailbox_are_no_loss(string before, string after, bool isLoss) =>
        Assert.Equal(isLoss, CensusOf(after).HasLostMostOf(CensusOf(before)));

    [Fact]
    public void A_loss_stays_until_the_mail_is_back()
    {
        var count = MailCount.After(null, CensusOf("10x1000"), Now);
        count = MailCount.After(count, CensusOf("10x0"), Now);
        count = MailCount.After(count, CensusOf("10x20"), Now.AddDays(1));
        Assert.Equal((CensusOf("10x1000"), Now), (count.BeforeLoss, count.LostAt));

        Assert.Null(MailCount.After(count, CensusOf("10x1020"), Now.AddDays(2)).DescribeLoss());
    }

    private static MailCensus CensusOf(string mailboxes) => mailboxes.Split(' ').Select(group => group.Split('x').Select(int.Parse).ToArray())
        .SelectMany(group => Enumerable.Repeat(group[1], group[0])).Aggregate(MailCensus.Empty, (sum, octets) => sum.With(octets));
}
