namespace MailProxy.Protocols.Conversations;

/// <summary>
/// Follows SMTP (RFC 5321, RFC 3030) after AUTH, and counts the commands that have no reply yet. After the reply 354 the client sends a message that ends in
/// CRLF "." CRLF. The store sends another reply after the message. After BDAT the client sends a chunk, whose size is in the command.
/// <code>
/// client  verb ... LF        after a 354: message CRLF "." CRLF        after BDAT n: n octets
/// store   3DIGIT ("-" text LF ...) / ([SP text] LF)
/// </code>
/// The proxy cannot follow the conversation after STARTTLS, another AUTH, or a reply without a code. The same is true if the client sends a message without
/// waiting for 354.
/// </summary>
public struct SubmissionConversation : IConversation, IHasConversationResult, IConversationSteps, IGuardedConversation
{
    private const int StartMessage = 354;
    private const int FirstRefusal = 400;
    private const int Closing = 421;
    private const int MaxChunkDigits = 18;

    // In SMTP, the field StoreNumber is the code of the store's reply. ClientMark has two uses. In a BDAT command, it counts the digits of the chunk's size.
    // Within a message, it holds the state of MessageEnd, which looks for the final dot.
    private ConversationState<ClientState, StoreState> _state;

    private enum ClientState : byte
    {
        LineStart,
        Verb,
        Line,
        DataLine,
        AfterBdat,
        ChunkSize,
        ChunkLine,

        // The client has sent DATA. A message follows if the store replies 354.
        AwaitedMessage,
        Message,
        Chunk,
    }

    private enum StoreState : byte
    {
        LineStart,
        SecondDigit,
        ThirdDigit,
        Separator,
        MoreFollows,
        LastLine,
    }

    // Between two lines of one reply, StoreNumber still holds the reply's code. StoreNumber is 0 when no reply has begun.
    public readonly ConversationStand Stand =>
        _state.Stand(_state.Store == StoreState.LineStart && _state.Unanswered == 0 && _state.StoreNumber == 0 && IsClientAtRest);

    public readonly ConversationResult Result => _state.Result(_state.Unanswered == 0);

    public readonly long UnseenFromClient => _state.Unseen(_state.Client == ClientState.Chunk, _state.ClientNumber);

    public readonly long UnseenFromStore => _state.Unseen(isCounted: false, 0);

    private readonly bool IsClientAtRest => _state.Client < ClientState.AwaitedMessage;

    readonly int IGuardedConversation.Unanswered => _state.Unanswered;

    readonly bool IGuardedConversation.IsStoreAtLineStart => _state.Store == StoreState.LineStart;

    readonly bool IConversationSteps.IsClientHeld => _state.Has(ConversationFlags.IsEnding) && IsClientAtRest;

    readonly bool IConversationSteps.IsStoreHeld => _state.Has(ConversationFlags.IsEnding) && Stand == ConversationStand.Boundary;

    public void End() => _state.Flags |= ConversationFlags.IsEnding;

    public int FromClient(ReadOnlySpan<byte> octets) => ConversationSteps.Run(ref this, isFromClient: true, octets);

    public int FromStore(ReadOnlySpan<byte> octets) => ConversationSteps.Run(ref this, isFromClient: false, octets);

    public void PassFromClient(long octets)
    {
        if (_state.Client == ClientState.Chunk && (_state.ClientNumber -= (ulong)octets) == 0)
        {
            _state.Client = ClientState.LineStart;
        }
    }

    public readonly void PassFromStore(long octets)
    {
        // Nothing needs to be counted, because this method is called only if the proxy has stopped following the conversation.
    }

    int IConversationSteps.ClientStep(ReadOnlySpan<byte> octets)
    {
        switch (_state.Client)
        {
            case ClientState.LineStart:
                _state.ClientNumber = 0;
                _state.Client = ClientState.Verb;
                return 0;
            case ClientState.Verb:
                var letters = PackedVerb.Read(octets, ref _state.ClientNumber);
                if (letters < octets.Length)
                {
                    ApplyVerb();
                }

                return letters;
            case ClientState.AfterBdat or ClientState.ChunkSize:
                return ReadChunkSize(octets[0]);
            case ClientState.AwaitedMessage:
                _state.Flags |= ConversationFlags.IsOpaque;
                return 0;
            case ClientState.Message:
                var read = MessageEnd.Read(octets, ref _state.ClientMark);
                if (read == 0)
                {
                    return octets.Length;
                }

                _state.Client = ClientState.LineStart;
                _state.CountCommand();
                return read;
            default:
                return ReadClientLine(octets);
        }
    }

    private void ApplyVerb()
    {
        var verb = _state.ClientNumber;
        _state.Client = verb == PackedVerb.Data ? ClientState.DataLine : verb == PackedVerb.Bdat ? ClientState.AfterBdat : ClientState.Line;
        _state.SetIf(verb == PackedVerb.Quit, ConversationFlags.IsLeaving | ConversationFlags.HasQuit);
        _state.SetIf(verb == PackedVerb.StartTls || verb == PackedVerb.Auth, ConversationFlags.IsOpaque);
        (_state.ClientNumber, _state.ClientMark) = (0, 0);
        if (verb == PackedVerb.Bdat)
        {
            _state.NoteAnswer(isRefusal: false);
        }
    }

    private int ReadChunkSize(byte octet)
    {
        if (octet is >= (byte)'0' and <= (byte)'9')
        {
            _state.Client = ClientState.ChunkSize;
            _state.ClientNumber = (_state.ClientNumber * 10) + (octet - (ulong)'0');
            _state.SetIf(++_state.ClientMark > MaxChunkDigits, ConversationFlags.IsOpaque);
            return 1;
        }

        if (octet == ' ' && _state.Client == ClientState.AfterBdat)
        {
            return 1;
        }

        // If the BDAT line is invalid, only the store knows whether a chunk follows.
        _state.SetIf(_state.Client == ClientState.AfterBdat || octet is not ((byte)' ' or (byte)'\r' or (byte)'\n'), ConversationFlags.IsOpaque);
        _state.Client = ClientState.ChunkLine;
        return 0;
    }

    private int ReadClientLine(ReadOnlySpan<byte> octets)
    {
        if (ConversationSteps.HasLineEnd(octets, out var length))
        {
            _state.Client = _state.Client switch
            {
                ClientState.DataLine => ClientState.AwaitedMessage,
                ClientState.ChunkLine when _state.ClientNumber > 0 => ClientState.Chunk,
                _ => ClientState.LineStart,
            };
            _state.CountCommand();
        }

        return length;
    }

    int IConversationSteps.StoreStep(ReadOnlySpan<byte> octets)
    {
        var octet = octets[0];
        switch (_state.Store)
        {
            case StoreState.LineStart or StoreState.SecondDigit or StoreState.ThirdDigit when octet is >= (byte)'0' and <= (byte)'9':
                _state.StoreNumber = ((_state.Store == StoreState.LineStart ? 0 : _state.StoreNumber) * 10) + (octet - (ulong)'0');
                _state.Store++;
                return 1;
            case StoreState.LineStart or StoreState.SecondDigit or StoreState.ThirdDigit:
                _state.Flags |= ConversationFlags.IsOpaque;
                return 0;
            case StoreState.Separator:
                _state.Store = octet == '-' ? StoreState.MoreFollows : StoreState.LastLine;
                return ReadReplyLine(octets);
            default:
                return ReadReplyLine(octets);
        }
    }

    private int ReadReplyLine(ReadOnlySpan<byte> octets)
    {
        if (ConversationSteps.HasLineEnd(octets, out var length))
        {
            if (_state.Store == StoreState.LastLine)
            {
                ReadAnswer();
                _state.StoreNumber = 0;
            }

            _state.Store = StoreState.LineStart;
        }

        return length;
    }

    private void ReadAnswer()
    {
        _state.SetIf(_state.StoreNumber == Closing, ConversationFlags.IsLeaving);

        // A client sends RSET after a refusal, so only the start of a message shows that it got on. 421 also ends an idle session.
        if (_state.StoreNumber is StartMessage or >= FirstRefusal && _state.Unanswered > 0)
        {
            _state.NoteAnswer(isRefusal: _state.StoreNumber != StartMessage);
        }

        _state.CountAnswer();
        if (_state.Client == ClientState.AwaitedMessage && _state.Unanswered == 0)
        {
            _state.Client = _state.StoreNumber == StartMessage ? ClientState.Message : ClientState.LineStart;
            _state.ClientMark = MessageEnd.LineStart;
        }
    }
}
