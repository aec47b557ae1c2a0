using MailProxy.Moves.Locating;

namespace MailProxy.Moves.Tests.Locating;

public sealed class SightingTests
{
    /// <summary>
    /// The stores are a, b, c. Each is "-" for nothing, "?" for no answer, or L(ive), O(ld) or S(taged) with its messages, and the
    /// UIDVALIDITY and UIDNEXT of its INBOX.
    /// </summary>
    [Theory]
    [InlineData("a", "L2.7.3 - -", LocateVerdict.Right, null)]
    [InlineData("a", "- - -", LocateVerdict.Right, null)]
    [InlineData("a", "L2.7.3 O2.7.3 L0.9.1", LocateVerdict.Right, null)]
    [InlineData("a", "L0.7.3 O2.7.3 -", LocateVerdict.Right, null)]
    [InlineData("a", "L2.7.3 S2.7.3 -", LocateVerdict.Right, null)]
    [InlineData("b", "L2.7.3 - -", LocateVerdict.Hidden, "a")]
    [InlineData("b", "L2.7.3 L0.9.1 -", LocateVerdict.Hidden, "a")]
    [InlineData("b", "L2.7.3 O2.7.3 -", LocateVerdict.Hidden, "a")]
    [InlineData(null, "L2.7.3 O2.7.3 -", LocateVerdict.Hidden, "a")]
    [InlineData(null, "L0.7.1 - -", LocateVerdict.Hidden, "a")]
    [InlineData("c", "L0.7.3 O2.7.3 L0.9.1", LocateVerdict.Hidden, "a")]
    [InlineData("a", "L0.9.1 O2.7.3 -", LocateVerdict.Hidden, null)]
    [InlineData("a", "- S2.7.3 -", LocateVerdict.Hidden, null)]
    [InlineData("a", "L2.7.3 L1.9.2 -", LocateVerdict.Split, null)]
    [InlineData(null, "L2.7.3 L1.9.2 ?", LocateVerdict.Split, null)]
    [InlineData("a", "L1.7.2 O2.7.3 -", LocateVerdict.Split, null)]
    [InlineData("a", "O2.7.3 O2.7.3 -", LocateVerdict.Refused, null)]
    [InlineData("a", "O2.7.3 L0.9.1 -", LocateVerdict.Refused, null)]
    [InlineData("a", "S2.7.3 O2.7.3 -", LocateVerdict.Refused, null)]
    [InlineData(null, "- - -", LocateVerdict.Refused, null)]
    [InlineData("a", "L2.7.3 - ?", LocateVerdict.Unknown, null)]
    [InlineData("b", "L2.7.3 - ?", LocateVerdict.Unknown, null)]
    public void The_verdict_and_the_pin_follow_from_the_answers(string? route, string stores, LocateVerdict verdict, string? pin)
    {
        var location = new Sighting("alice@example.org", route, [.. stores.Split(' ').Select(Parse)]).Judge();

        Assert.Equal((verdict, pin), (location.Verdict, location.PinTo));
        Assert.Equal(verdict is LocateVerdict.Right or LocateVerdict.Unknown, location.Commands.Count == 0);
    }

    [Fact]
    public void Mail_of_a_name_that_the_directory_lacks_is_hidden_and_gets_no_pin()
    {
        var location = new Sighting("a'b@example.org", null, [Parse("L2.7.3", 0)]) { IsInDirectory = false }.Judge();

        Assert.Equal((LocateVerdict.Hidden, null), (location.Verdict, location.PinTo));
        Assert.StartsWith("mailproxy user erase '", Assert.Single(location.Commands), StringComparison.Ordinal);
    }

    [Fact]
    public void An_old_copy_is_accounted_for_by_way_of_a_merged_one()
    {
        StoreMail[] stores = [Parse("L5.9.6", 0), Parse("O2.7.3", 1), Parse("O4.7.5", 2) with { MergedInto = new(9, 2) }];

        Assert.Equal(LocateVerdict.Right, new Sighting("alice@example.org", "a", stores).Judge().Verdict);
    }

    [Theory]
    [InlineData(2, null, LocateVerdict.Split)]
    [InlineData(2, "an earlier move", LocateVerdict.Split)]
    [InlineData(2, "move", LocateVerdict.Right)]
    [InlineData(3, null, LocateVerdict.Right)]
    public void Skipped_UIDs_do_not_continue_an_old_copy_unless_the_store_remembers_the_move(uint first, string? arrival, LocateVerdict verdict)
    {
        var live = Parse("L2.7.100001", 0) with { Skipped = new(first, 100_000), Arrival = arrival };
        var old = Parse("O2.7.3", 1) with { Departure = "move" };

        Assert.Equal(verdict, new Sighting("alice@example.org", "a", [live, old]).Judge().Verdict);
    }

    [Fact]
    public void Names_are_sorted_as_their_octets()
    {
        var random = new Random(7);
        string[] letters = ["a", "b", "ä", "\uff5a", "\U0001F600", "\U00010000", "\ud7ff"];
        for (var round = 0; round < 2_000; round++)
        {
            var (left, right) = (string.Concat(random.GetItems(letters, random.Next(4))), string.Concat(random.GetItems(letters, random.Next(4))));
            var expected = Encoding.UTF8.GetBytes(left).AsSpan().SequenceCompareTo(Encoding.UTF8.GetBytes(right));
            Assert.Equal(Math.Sign(expected), Math.Sign(NameOrder.Instance.Compare(left, right)));
        }
    }

    private static StoreMail Parse(string text, int index)
    {
        var store = new StoreMail($"{(char)('a' + index)}");
        if (text is "-" or "?")
        {
            return store with { Doubt = text == "?" ? "No answer." : null };
        }

        var numbers = Array.ConvertAll(text[1..].Split('.'), uint.Parse);
        var size = new MailSize(numbers[0], 0);
        store = store with { Inbox = new(numbers[1], numbers[2]) };
        return text[0] switch
        {
            'L' => store with { Live = size },
            'O' => store with { Old = size },
            _ => store with { Staged = size },
        };
    }
}
