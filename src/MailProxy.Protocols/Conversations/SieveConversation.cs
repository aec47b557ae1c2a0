namespace MailProxy.Protocols.Conversations;

/// <summary>
/// Follows ManageSieve (RFC 5804) after login. A command counts as sent at the end of its first line. An answer may begin with lines of strings. The last line
/// of an answer begins with a word, such as OK or NO. The octets of literals, which both sides may send, are counted and not read.
/// <code>
/// client  verb ... [literal ...] LF                   literals are {n+}
/// store   *(string ... [literal ...] LF) ("OK" / "NO" / "BYE") ... [literal ...] LF
/// </code>
/// A server may send BYE at any time (RFC 5804 1.2), so the proxy may say goodbye whenever every command has its answer. The proxy can no longer parse the
/// conversation after STARTTLS, AUTHENTICATE or UNAUTHENTICATE. The same is true after a client announces a literal with <c>{n}</c> in place of <c>{n+}</c>.
/// </summary>
public struct SieveConversation : IConversation, IHasConversationResult, IConversationSteps, IGuardedConversation
{
    private ConversationState<LineState, LineState> _state;

    public readonly ConversationStand Stand => _state.Stand(_state.Store == LineState.LineStart && _state.Unanswered == 0 && _state.IsClientAtRest());

    public readonly ConversationResult Result => _state.Result(_state.Unanswered == 0);

    public readonly long UnseenFromClient => _state.Unseen(_state.Client == LineState.Literal, _state.ClientNumber);

    public readonly long UnseenFromStore => _state.Unseen(_state.Store == LineState.Literal, _state.StoreNumber);

    readonly int IGuardedConversation.Unanswered => _state.Unanswered;

    readonly bool IGuardedConversation.IsStoreAtLineStart => _state.Store == LineState.LineStart;

    readonly bool IConversationSteps.IsClientHeld => _state.Has(ConversationFlags.IsEnding) && _state.IsClientAtRest();

    readonly bool IConversationSteps.IsStoreHeld => _state.Has(ConversationFlags.IsEnding) && Stand == ConversationStand.Boundary;

    public void End() => _state.Flags |= ConversationFlags.IsEnding;

    public int FromClient(ReadOnlySpan<byte> octets) => ConversationSteps.Run(ref this, isFromClient: true, octets);

    public int FromStore(ReadOnlySpan<byte> octets) => ConversationSteps.Run(ref this, isFromClient: false, octets);

    public void PassFromClient(long octets) => _state.PassFromClient(octets);

    public void PassFromStore(long octets) => _state.PassFromStore(octets);

    int IConversationSteps.ClientStep(ReadOnlySpan<byte> octets)
    {
        switch (_state.Client)
        {
            case LineState.LineStart:
                _state.ClientNumber = 0;
                _state.Client = LineState.Verb;
                return 0;
            case LineState.Verb:
                var letters = PackedVerb.Read(octets, ref _state.ClientNumber);
                if (letters < octets.Length)
                {
                    var verb = _state.ClientNumber;
                    _state.SetIf(verb == PackedVerb.Logout, ConversationFlags.IsLeaving | ConversationFlags.HasQuit);
                    _state.SetIf(
                        verb == PackedVerb.StartTls || verb == PackedVerb.Authenticate || verb == PackedVerb.Unauthenticate, ConversationFlags.IsOpaque);
                    _state.Client = LineState.FirstLine;
                }

                return letters;
            default:
                // An empty line counts as a command, because most servers answer it with NO.
                var length = _state.ReadCommandLine(octets);
                _state.SetIf(_state.Client == LineState.AwaitedLiteral, ConversationFlags.IsOpaque);
                return length;
        }
    }

    int IConversationSteps.StoreStep(ReadOnlySpan<byte> octets)
    {
        switch (_state.Store)
        {
            case LineState.LineStart:
                _state.StoreNumber = 0;
                _state.Store = char.IsAsciiLetter((char)octets[0]) ? LineState.Verb : LineState.FirstLine;
                return 0;
            case LineState.Verb:
                var letters = PackedVerb.Read(octets, ref _state.StoreNumber);
                if (letters < octets.Length)
                {
                    _state.NoteAnswer(isRefusal: _state.StoreNumber == PackedVerb.No);

                    // The command already counts as answered, although the answer's line has not ended. This is safe, because the proxy never says goodbye in
                    // the middle of a line.
                    _state.CountAnswer();
                    _state.SetIf(_state.StoreNumber == PackedVerb.Bye, ConversationFlags.IsLeaving);
                    _state.Store = LineState.FirstLine;
                }

                return letters;
            default:
                return _state.ReadDataLine(octets);
        }
    }
}
