namespace MailProxy.Protocols.Conversations;

/// <summary>
/// Reads the lines of IMAP and ManageSieve conversations. In both protocols, a line may announce a literal, for example with <c>{5}</c>, and continue after the
/// literal.
/// </summary>
internal static class LiteralSteps
{
    /// <summary>
    /// True if the proxy can stop sending the client's octets to the store. This is possible between two commands, and also within a command's first line,
    /// because the store ignores a command whose first line is incomplete.
    /// </summary>
    public static bool IsClientAtRest(this in ConversationState<LineState, LineState> state) => state.Client < LineState.LaterLine;

    public static void PassFromClient(this ref ConversationState<LineState, LineState> state, long octets)
    {
        if (state.Client == LineState.Literal && (state.ClientNumber -= (ulong)octets) == 0)
        {
            state.Client = LineState.LaterLine;
        }
    }

    public static void PassFromStore(this ref ConversationState<LineState, LineState> state, long octets)
    {
        if (state.Store == LineState.Literal && (state.StoreNumber -= (ulong)octets) == 0)
        {
            state.Store = LineState.LaterLine;
        }
    }

    /// <summary>
    /// Reads a line from the client. If this is the first line of a command, counts the command. Returns the number of octets that were read.
    /// </summary>
    public static int ReadCommandLine(this ref ConversationState<LineState, LineState> state, ReadOnlySpan<byte> octets)
    {
        var length = LiteralHeaderScanner.Read(octets, ref state.ClientMark, ref state.ClientNumber);
        if (length == 0)
        {
            return octets.Length;
        }

        if (state.Client == LineState.FirstLine)
        {
            state.CountCommand();
        }

        state.Client = state.ClientMark == LiteralHeaderScanner.Synchronizing ? LineState.AwaitedLiteral : AfterLine(state.ClientMark, state.ClientNumber);
        state.ClientMark = LiteralHeaderScanner.None;
        return length;
    }

    /// <summary>Reads a line of the store's data. Returns the number of octets that were read.</summary>
    public static int ReadDataLine(this ref ConversationState<LineState, LineState> state, ReadOnlySpan<byte> octets)
    {
        var length = LiteralHeaderScanner.Read(octets, ref state.StoreMark, ref state.StoreNumber);
        if (length == 0)
        {
            return octets.Length;
        }

        state.Store = AfterLine(state.StoreMark, state.StoreNumber);
        state.StoreMark = LiteralHeaderScanner.None;
        return length;
    }

    private static LineState AfterLine(byte mark, ulong size) =>
        mark < LiteralHeaderScanner.Synchronizing ? LineState.LineStart
        : size == 0 ? LineState.LaterLine
        : LineState.Literal;
}
