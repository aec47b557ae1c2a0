namespace MailProxy.Store.Imap.Commands;

/// <summary>Reads message sets, with a limit on their length.</summary>
internal static class MessageSet
{
    /// <summary>The maximum number of ranges in a set. A line of 65,536 octets has no room for more.</summary>
    public const int RangeLimit = 32_768;

    /// <summary>True if the command's message set contains UIDs, as in UID FETCH, and false if it contains sequence numbers.</summary>
    public static bool IsByUid(ImapCommand command) => command.Verb.StartsWith("UID ", StringComparison.Ordinal);

    /// <summary>Reads the message set of a command that has no other argument.</summary>
    public static bool TryRead(ImapCommand command, out ImapSequenceSet set)
    {
        var arguments = new ImapArgumentReader(command.Arguments.Span);
        return ImapSequenceSet.TryRead(ref arguments, RangeLimit, out set) && arguments.AtEnd;
    }

    /// <summary>Reads a message set and the space after it.</summary>
    public static bool TryReadFirst(ref ImapArgumentReader arguments, out ImapSequenceSet set) =>
        ImapSequenceSet.TryRead(ref arguments, RangeLimit, out set) && arguments.TryReadSpace();
}
