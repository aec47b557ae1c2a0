namespace MailProxy.Moves.Tests.Steps;

/// <summary>Which states of two stores fit the recorded step of a move.</summary>
public sealed class RecordComparisonTests
{
    [Theory]
    [InlineData("Copying", "serves", "empty", null)]
    [InlineData("Fencing", "serves", "empty", null)]
    [InlineData("Fencing", "fenced", "empty", null)]
    [InlineData("Activating", "fenced", "empty", null)]
    [InlineData("Activating", "fenced", "active", null)]
    [InlineData("Finishing", "fenced", "active", null)]
    [InlineData("Copying", "fenced", "empty", "store-1 has given the user away already")]
    [InlineData("Fencing", "fenced by another", "empty", "by another move")]
    [InlineData("Fencing", "fenced", "active", "store-2 serves the user already")]
    [InlineData("Finishing", "fenced", "left", "the user has left store-2 again")]
    [InlineData("Finishing", "fenced", "empty", "store-2 does not know this move")]
    [InlineData("Copying", "serves", "serves", "store-2 has other mail of the user")]
    [InlineData("Activating", "serves", "empty", "store-1 serves the user again")]
    public void A_record_is_compared_with_both_stores(string step, string source, string target, string? fault)
    {
        var move = new MoveRecord("m1", "ann@example.org", "store-1", "store-2", Enum.Parse<MoveStep>(step), DateTimeOffset.UnixEpoch, "bob");
        var found = RecordComparison.Compare(move, State(source), State(target));
        Assert.True(fault is null ? found is null : found?.Contains(fault, StringComparison.Ordinal) == true, found);
    }

    private static UserMoveState State(string kind) => new(
        "ann@example.org", "store", kind is "fenced" or "fenced by another" or "left" ? UserServing.Fenced : UserServing.Serving, HasMail: kind != "empty",
        Move: kind == "fenced" ? "m1" : "m2", null, null, null, null, ActivatedMove: kind is "active" or "left" ? "m1" : null);
}
