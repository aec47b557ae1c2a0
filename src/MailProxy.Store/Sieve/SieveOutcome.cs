namespace MailProxy.Store.Sieve;

/// <summary>The actions that a script has chosen for a message. If the message is neither filed into a mailbox nor redirected, it is discarded.</summary>
internal sealed class SieveOutcome
{
    public List<Filing> Filings { get; } = [];

    /// <summary>The addresses to which the message is redirected. They are valid, and there are no duplicates.</summary>
    public List<string> Redirects { get; } = [];

    public Vacation? Vacation { get; set; }

    /// <summary>The error that ended the run, or null. After an error, the only action is to keep the message (RFC 5228 2.10.6).</summary>
    public string? Error { get; private init; }

    public static SieveOutcome Failed(string error) => new() { Error = error, Filings = { Filing.Keep } };
}

/// <summary>A mailbox that gets the message. The name and the flags are as the script gave them, and may be invalid.</summary>
internal sealed record Filing(string Mailbox, IReadOnlyList<string> Flags, bool Creates = false)
{
    public static Filing Keep { get; } = new(MailboxName.Inbox, []);
}

/// <summary>The arguments of the command <c>vacation</c> (RFC 5230 4).</summary>
/// <param name="Handle">Identifies the reply. A sender gets only one reply with this handle within <paramref name="Days"/> days.</param>
internal sealed record Vacation(string Reason, int Days, string? Subject, string? From, IReadOnlyList<string> Addresses, bool IsMime, string Handle);

/// <summary>The delivery for which a script runs.</summary>
/// <param name="Recipient">The address that the sender used.</param>
/// <param name="Delimiters">The characters that begin a subaddress.</param>
internal sealed record SieveDelivery(SieveMessage Message, string Recipient, DateTimeOffset Now, Func<string, bool> HasMailbox, string Delimiters = "+");
