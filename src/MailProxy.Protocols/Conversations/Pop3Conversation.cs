namespace MailProxy.Protocols.Conversations;

/// <summary>
/// Follows POP3 (RFC 1939, RFC 2449) after login. Answers come in the order of the commands. An answer has one line or several. A multi-line answer begins with
/// "+" and ends with a line that has a single dot. For each command, a bit in a queue says whether the answer can have several lines. A POP3 server may speak
/// only to answer a command. To end a session, the proxy therefore holds back the client's next command, and answers it with a goodbye.
/// <code>
/// client  verb [SP argument] LF
/// store   "+" text LF [lines "." CRLF] / "-" text LF
/// </code>
/// The proxy cannot follow the conversation after STLS, AUTH or an unknown verb. With an unknown verb, the proxy cannot tell whether the answer has one line or
/// several.
/// </summary>
public struct Pop3Conversation : IConversation, IHasConversationResult, IConversationSteps, IGuardedConversation
{
    // StoreNumber has 64 bits, one for each unanswered command. No known client sends more than 64 commands without waiting for answers.
    private const int MaxUnanswered = 64;

    private static readonly ulong[] OneLine =
        [PackedVerb.Stat, PackedVerb.Dele, PackedVerb.Noop, PackedVerb.Rset, PackedVerb.Quit, PackedVerb.Last, PackedVerb.Utf8];

    // The bits of StoreNumber are a queue of the expected answers. The lowest bit stands for the next answer. It is 1 if this answer can have several lines.
    private ConversationState<ClientState, StoreState> _state;

    private enum ClientState : byte
    {
        Verb,
        AfterVerb,
        Argument,
    }

    private enum StoreState : byte
    {
        LineStart,
        OneLine,
        FirstOfMany,
        Lines,
    }

    public readonly ConversationStand Stand => _state.Stand(_state.Has(ConversationFlags.IsAsked) && IsAnswered);

    public readonly ConversationResult Result => _state.Result(IsAnswered);

    public readonly long UnseenFromClient => _state.Unseen(isCounted: false, 0);

    public readonly long UnseenFromStore => _state.Unseen(isCounted: false, 0);

    /// <summary>If <see cref="FromStore"/> needs only the last few of the octets that have arrived, their number. Otherwise 0.</summary>
    public readonly int TailFromStore =>
        _state.Store == StoreState.Lines && _state.Unanswered == 1 && !_state.Has(ConversationFlags.IsEnding) ? MessageEnd.Mark.Length : 0;

    /// <summary>True if the store has completely answered each command.</summary>
    public readonly bool IsAnswered => _state.Unanswered == 0 && _state.Store == StoreState.LineStart;

    readonly int IGuardedConversation.Unanswered => _state.Unanswered;

    readonly bool IGuardedConversation.IsStoreAtLineStart => _state.Store == StoreState.LineStart;

    readonly bool IConversationSteps.IsClientHeld => _state.Has(ConversationFlags.IsEnding);

    readonly bool IConversationSteps.IsStoreHeld => _state.Has(ConversationFlags.IsEnding) && IsAnswered;

    public void End() => _state.Flags |= ConversationFlags.IsEnding;

    public int FromClient(ReadOnlySpan<byte> octets)
    {
        // The client has sent a whole command and waits for an answer. The proxy is ending the session and holds back the end of this command, so the store
        // will not answer.
        if (_state.Has(ConversationFlags.IsEnding) && octets.Contains((byte)'\n'))
        {
            _state.Flags |= ConversationFlags.IsAsked;
        }

        return ConversationSteps.Run(ref this, isFromClient: true, octets);
    }

    public int FromStore(ReadOnlySpan<byte> octets) => ConversationSteps.Run(ref this, isFromClient: false, octets);

    public readonly void PassFromClient(long octets)
    {
        // This method is called only if the proxy cannot follow the conversation, so there is nothing to count.
    }

    // Unseen octets may stand between those that began to look like the answer's end and the next ones.
    public void PassFromStore(long octets) => _state.StoreMark = 0;

    int IConversationSteps.ClientStep(ReadOnlySpan<byte> octets)
    {
        for (var i = 0; i < octets.Length; i++)
        {
            if (octets[i] == '\n')
            {
                ReadCommand();
                (_state.Client, _state.ClientNumber) = (ClientState.Verb, 0);
                return i + 1;
            }

            ReadClient(octets[i]);
        }

        return octets.Length;
    }

    private void ReadClient(byte octet)
    {
        var isBlank = octet is (byte)' ' or (byte)'\r';
        if (_state.Client == ClientState.AfterVerb && !isBlank)
        {
            _state.Client = ClientState.Argument;
        }
        else if (_state.Client == ClientState.Verb && isBlank)
        {
            _state.Client = ClientState.AfterVerb;
        }
        else if (_state.Client == ClientState.Verb)
        {
            // Letters are added to the verb. The digit 8 is skipped, because it occurs in UTF8, the only verb with a digit. Any other octet is added as Z, so
            // that the verb matches no known command.
            _ = PackedVerb.TryAdd(octet, ref _state.ClientNumber) || octet == '8' || PackedVerb.TryAdd((byte)'Z', ref _state.ClientNumber);
        }
    }

    private void ReadCommand()
    {
        var verb = _state.ClientNumber;
        var hasArgument = _state.Client == ClientState.Argument;

        // Without an argument, LIST, UIDL and LANG list everything. With an argument, the answer to LIST, UIDL and LANG has one line.
        var isListing = verb == PackedVerb.List || verb == PackedVerb.Uidl || verb == PackedVerb.Lang;
        var isMany = verb == PackedVerb.Retr || verb == PackedVerb.Top || verb == PackedVerb.Capa || (isListing && !hasArgument);
        var isOne = OneLine.Contains(verb) || (isListing && hasArgument);
        if ((!isMany && !isOne) || _state.Unanswered == MaxUnanswered)
        {
            _state.Flags |= ConversationFlags.IsOpaque;
            return;
        }

        _state.SetIf(verb == PackedVerb.Quit, ConversationFlags.IsLeaving | ConversationFlags.HasQuit);
        _state.StoreNumber |= isMany ? 1UL << _state.Unanswered : 0;
        _state.Unanswered++;
    }

    int IConversationSteps.StoreStep(ReadOnlySpan<byte> octets)
    {
        switch (_state.Store)
        {
            case StoreState.LineStart:
                _state.NoteAnswer(isRefusal: octets[0] != '+');
                _state.Store = octets[0] == '+' && (_state.StoreNumber & 1) != 0 ? StoreState.FirstOfMany : StoreState.OneLine;
                return ReadLine(octets);
            case StoreState.Lines when TailFromStore > 0:
                // Only one command is unanswered, so no other answer can follow this one. It is therefore enough to check the last octets for the answer's end.
                if (MessageEnd.ReadTail(octets, ref _state.StoreMark))
                {
                    ReadAnswer();
                }

                return octets.Length;
            case StoreState.Lines:
                var read = MessageEnd.Read(octets, ref _state.StoreMark);
                if (read > 0)
                {
                    ReadAnswer();
                }

                return read > 0 ? read : octets.Length;
            default:
                return ReadLine(octets);
        }
    }

    private int ReadLine(ReadOnlySpan<byte> octets)
    {
        if (!ConversationSteps.HasLineEnd(octets, out var length))
        {
            return length;
        }

        if (_state.Store == StoreState.FirstOfMany)
        {
            (_state.Store, _state.StoreMark) = (StoreState.Lines, MessageEnd.LineStart);
        }
        else
        {
            ReadAnswer();
        }

        return length;
    }

    private void ReadAnswer()
    {
        _state.Store = StoreState.LineStart;
        _state.StoreNumber >>= 1;
        _state.CountAnswer();
    }
}
