namespace MailProxy.Moves.Room;

/// <summary>How much mail the users of one store have there.</summary>
/// <param name="Amount">Bytes for <c>stores measure</c>. Messages for <c>locate --all</c>, to which a Dovecot tells no sizes.</param>
/// <param name="Weight">The sum of the square roots of the mailboxes' amounts, in which a few large mailboxes count for little.</param>
public sealed record MailCensus(long Users, long UsersWithMail, long Amount, double Weight)
{
    // Fewer users may well delete their mail at the same time.
    private const int LeastUsers = 5;

    internal static MailCensus Empty { get; } = new(0, 0, 0, 0);

    internal MailCensus With(long mailbox) =>
        new(Users + 1, UsersWithMail + (mailbox > 0 ? 1 : 0), Amount + mailbox, Weight + Math.Sqrt(mailbox));

    /// <summary>True if less than half is left of the mail of the users who have stayed, also when the largest mailboxes count for little.</summary>
    internal bool HasLostMostOf(MailCensus before)
    {
        var stayed = before.UsersWithMail - Math.Max(0, before.Users - Users);
        if (stayed < LeastUsers)
        {
            return false;
        }

        var share = (double)stayed / before.UsersWithMail;
        return Amount < share * before.Amount / 2 && Weight < share * before.Weight / Math.Sqrt(2);
    }
}

/// <summary>A store's last census.</summary>
/// <param name="BeforeLoss">Null unless the store has lost most of its mail. It stays until the mail is back, or an operator accepts the loss.</param>
/// <param name="LostAt">When the loss was first seen, or null.</param>
public sealed record MailCount(MailCensus Last, MailCensus? BeforeLoss = null, DateTimeOffset? LostAt = null)
{
    /// <param name="earlier">Null for the first census, or to accept a loss.</param>
    internal static MailCount After(MailCount? earlier, MailCensus census, DateTimeOffset now)
    {
        var before = earlier?.BeforeLoss ?? earlier?.Last;
        return before is not null && census.HasLostMostOf(before) ? new(census, before, earlier!.LostAt ?? now) : new(census);
    }

    /// <summary>Returns null if nothing is lost.</summary>
    internal string? DescribeLoss() => BeforeLoss is not { } before ? null
        : $"{100 * Last.Amount / before.Amount} % of it is left. {Last.UsersWithMail} of {Last.Users} users have mail, against {before.UsersWithMail} before";
}
