namespace MailProxy.Proxy.History;

/// <summary>What a search of the history looks for. An address matches as a whole, by its local part, or by its domain.</summary>
/// <param name="To">The recipient, or the mailbox to which it leads.</param>
/// <param name="From">The envelope's sender, or the user who logged in.</param>
public sealed record MailQuery(string? To, string? From, string? MessageId, DateTimeOffset? Since, DateTimeOffset? Until, int Limit)
{
    internal const string Bounces = "<>";

    /// <summary>Empty for any fate.</summary>
    public IReadOnlyList<MailFate> Fates { get; init; } = [];

    /// <summary>The id of a store or relay.</summary>
    public string? Store { get; init; }

    /// <summary>The network of the sending client.</summary>
    public IPNetwork? Client { get; init; }

    /// <summary>True if a record has one of the fates, the store and the client.</summary>
    public bool Selects(MailRecord record) =>
        (Fates.Count == 0 || Fates.Contains(record.Fate))
        && (Store is null || record.Store == Store)
        && (Client is not { } network || (IPAddress.TryParse(record.Client, out var client) && network.Contains(client)));

    /// <summary>Returns the query with its texts as the history has them.</summary>
    internal MailQuery Plain() =>
        this with { To = AddressIn(To), From = From == Bounces ? From : AddressIn(From), MessageId = Plain(MessageId) };

    internal bool Includes(DateTimeOffset time) => !(time < Since || time > Until);

    internal bool Overlaps(RecordGap gap) => !(gap.Until < Since || gap.From > Until);

    internal bool Matches(MailRecord record) =>
        (To is null || Is(record.Recipient, To) || Is(record.Mailbox, To)) && (From is null || Is(record.Sender, From) || Is(record.User, From)
            || (From == Bounces && record.Sender.Length == 0))
        && (MessageId is null || record.MessageId == MessageId || record.Message == MessageId)
        && Selects(record);

    private static string? Plain(string? text) => text?.Trim().TrimStart('<').TrimEnd('>') is { Length: > 0 } plain ? HistoryLine.FieldOf(plain) : null;

    // People paste what their mail client shows: Name <name@example.org>.
    private static string? AddressIn(string? text) => Plain(text?[Math.Max(0, text.LastIndexOf('<'))..])?.ToLowerInvariant();

    private static bool Is(string address, string wanted)
    {
        var at = address.LastIndexOf('@');
        if (address == wanted || at < 0)
        {
            return address == wanted;
        }

        return address.AsSpan(0, at).SequenceEqual(wanted) || address.AsSpan(at + 1).SequenceEqual(wanted.AsSpan().TrimStart('@'));
    }
}

/// <param name="Records">The newest first.</param>
/// <param name="KnownSince">The time of the oldest record that the proxy has, or has had the time to search. Null if it has none.</param>
/// <param name="HasMore">True if the search ended at its limit of records or of time.</param>
public sealed record FoundMail(IReadOnlyList<MailRecord> Records, DateTimeOffset? KnownSince, bool HasMore)
{
    /// <summary>The number of refusals in the searched time that have no record, because they were part of a flood.</summary>
    public long LeftOut { get; init; }

    /// <summary>The gaps in the searched time, the oldest first. Null from version 1.2.0, which does not know them.</summary>
    public IReadOnlyList<RecordGap>? Gaps { get; init; }
}
