using MailProxy.Protocols.Conversations;

namespace MailProxy.Protocols.Guards;

/// <summary>
/// Stands between a client and a store after login, so that the client cannot use the store's trust in the proxy.
/// The store gets only commands that the guard has read and allowed, in a form that has one meaning for all servers.
/// The guard answers the others itself, after the store has answered all earlier ones. Not thread-safe.
/// </summary>
/// <remarks>
/// Only the guard reads the client's own octets. An <see cref="IConversation"/> counts the commands that the store gets,
/// and its answers. To keep the buffers small, give the guard more of a peer's octets only after
/// <see cref="Take"/> has returned 0 for the other peer, and none of the client's while <see cref="IsHolding"/>.
/// </remarks>
public abstract class SessionGuard
{
    // A longer line of the store is handled in pieces of this size.
    private const int StoreLineLimit = 16 * 1024;

    private readonly OctetQueue _fromStore = new();
    private readonly OctetQueue _toStore = new();
    private readonly OctetQueue _toClient = new();
    private bool _isEnding;
    private bool _hasStoreEnded;
    private bool _isClientIgnored;

    // What is left of a refused command: a number of octets, and then perhaps a line, which may announce a literal.
    private ulong _octetsToDiscard;
    private bool _isLineToDiscard;
    private byte _literalMark;
    private ulong _literalSize;

    private protected SessionGuard(IGuardedConversation conversation) => Conversation = conversation;

    private protected enum Step
    {
        Done,
        NeedsClient,
        NeedsStore,
    }

    /// <summary>Why the session cannot be followed any more, or null. Nothing passes after that, so end the session.</summary>
    public string? Problem { get; private set; }

    /// <summary>True if the client's next octets must wait for an answer of the store.</summary>
    public bool IsHolding { get; private set; }

    public ConversationStand Stand
    {
        get
        {
            if (!_toClient.IsEmpty)
            {
                return ConversationStand.Busy;
            }

            if (Problem is not null)
            {
                return Conversation.IsStoreAtLineStart ? ConversationStand.Boundary : ConversationStand.Opaque;
            }

            return IsBetweenCommands ? Conversation.Stand : ConversationStand.Busy;
        }
    }

    public ConversationResult Result => Conversation.Result;

    /// <summary>True if the store may be working on a command.</summary>
    public virtual bool AwaitsStore => Conversation.Stand == ConversationStand.Busy;

    /// <summary>
    /// If <see cref="FromStore"/> needs only the last few of the octets that have arrived, their number. Otherwise 0.
    /// Report the octets before them with <see cref="PassFromStore"/>.
    /// </summary>
    public virtual int TailFromStore => 0;

    private protected IGuardedConversation Conversation { get; }

    /// <summary>The client's octets that have been neither passed on nor refused.</summary>
    private protected OctetQueue Input { get; } = new();

    private protected bool IsAnswered => Conversation.Unanswered == 0 && Conversation.IsStoreAtLineStart;

    private protected abstract bool IsBetweenCommands { get; }

    /// <summary>True while the store answers a command that is the guard's own.</summary>
    private protected virtual bool IsMuted => false;

    /// <summary>Asks for the end. The command that is under way is completed, and no further one is passed on.</summary>
    public void End()
    {
        _isEnding = true;
        Advance();
    }

    public void FromClient(ReadOnlySpan<byte> octets)
    {
        Input.Add(octets);
        Advance();
    }

    /// <summary>
    /// Returns how many of the octets the caller sends to the client itself, before what <see cref="Take"/> returns.
    /// </summary>
    public int FromStore(ReadOnlySpan<byte> octets)
    {
        var direct = Problem is null ? ReadStore(octets) : 0;
        Advance();
        return direct;
    }

    public void PassFromStore(long octets) => Conversation.PassFromStore(octets);

    /// <summary>Tells the guard that no further answer will come.</summary>
    public void StoreEnded()
    {
        _hasStoreEnded = true;
        ToClient(_fromStore.Span);
        _fromStore.Clear();
        Advance();
    }

    public bool HasOutput(bool isToStore) => !(isToStore ? _toStore : _toClient).IsEmpty;

    /// <summary>Moves octets that are ready for a peer into <paramref name="target"/>, and returns their number.</summary>
    public int Take(bool isToStore, Span<byte> target)
    {
        var output = isToStore ? _toStore : _toClient;
        var length = Math.Min(output.Length, target.Length);
        output.Span[..length].CopyTo(target);
        output.Remove(length);
        if (length > 0)
        {
            Advance();
        }

        return length;
    }

    /// <summary>Handles the start of <see cref="Input"/>, which may be empty.</summary>
    private protected abstract Step ReadClient();

    /// <param name="line">A line with its LF, or a piece of a very long one. Never a literal.</param>
    private protected virtual void ReadStoreLine(ReadOnlySpan<byte> line) => ToClient(line);

    /// <summary>True if the client sends a literal unasked after a line for which the scanner has this result.</summary>
    private protected virtual bool IsLiteralNext(byte mark) => false;

    private protected virtual int ReadStore(ReadOnlySpan<byte> octets)
    {
        _fromStore.Add(octets);
        while (Problem is null && !_fromStore.IsEmpty)
        {
            var rest = _fromStore.Span;
            var length = (int)Math.Min(Conversation.UnseenFromStore, rest.Length);
            if (length > 0)
            {
                ToClient(rest[..length]);
            }
            else if (ConversationSteps.HasLineEnd(rest[..Math.Min(rest.Length, StoreLineLimit)], out length)
                || length == StoreLineLimit)
            {
                ReadStoreLine(rest[..length]);
            }
            else
            {
                break;
            }

            _fromStore.Remove(length);
        }

        return 0;
    }

    /// <summary>Finds the end of a line within the first <paramref name="limit"/> octets of <see cref="Input"/>.</summary>
    /// <param name="line">The line without its CRLF or bare LF.</param>
    /// <param name="end">The position after the LF.</param>
    private protected bool TryPeekLine(int start, int limit, out ReadOnlySpan<byte> line, out int end)
    {
        line = Input.Span[start..Math.Min(Input.Length, limit)];
        var hasEnd = ConversationSteps.HasLineEnd(line, out var length);
        end = start + length;
        if (hasEnd)
        {
            line = line[..(length - 1)].TrimEnd((byte)'\r');
        }

        return hasEnd;
    }

    private protected void ToStore(ReadOnlySpan<byte> octets)
    {
        _toStore.Add(octets[..Conversation.FromClient(octets)]);
        CheckConversation();
    }

    private protected void LineToStore(ReadOnlySpan<byte> line)
    {
        ToStore(line);
        ToStore("\r\n"u8);
    }

    private protected void ToClient(ReadOnlySpan<byte> octets)
    {
        var length = Conversation.FromStore(octets);
        _toClient.Add(IsMuted ? [] : octets[..length]);
        CheckConversation();
    }

    /// <summary>Passes on as many of a literal's missing octets as have arrived, and returns how many are left.</summary>
    private protected long PassLiteral(long missing)
    {
        var length = (int)Math.Min(missing, Input.Length);
        ToStore(Input.Span[..length]);
        Input.Remove(length);
        return missing - length;
    }

    /// <summary>Answers the command at the start of <see cref="Input"/>, and discards it with its literals.</summary>
    private protected Step Refuse(ReadOnlySpan<byte> reply)
    {
        var step = Answer(reply);
        _isLineToDiscard = step == Step.Done;
        return step;
    }

    /// <summary>Sends a reply of the proxy's own, if its turn has come.</summary>
    private protected Step Answer(ReadOnlySpan<byte> reply)
    {
        // Replies must not pile up for a client that does not read.
        if (!IsAnswered || !_toClient.IsEmpty || _hasStoreEnded)
        {
            return Step.NeedsStore;
        }

        _toClient.Add(reply);
        return Step.Done;
    }

    private protected void Discard(long octets, bool isLineNext) =>
        (_octetsToDiscard, _isLineToDiscard) = ((ulong)octets, isLineNext);

    private protected Step GiveUp(string problem)
    {
        Problem ??= problem;
        _isClientIgnored = true;
        return Step.Done;
    }

    private void CheckConversation()
    {
        if (Conversation.Stand == ConversationStand.Opaque)
        {
            GiveUp("an invalid answer of the store, or too many unanswered commands");
        }
    }

    private void Advance()
    {
        var step = Step.Done;
        while (step == Step.Done && !_isClientIgnored)
        {
            if (_isEnding && IsBetweenCommands)
            {
                // The conversation passes nothing now. In POP3, it notes that the client waits for an answer.
                Conversation.End();
                Conversation.FromClient(Input.Span);
                Input.Clear();
                break;
            }

            step = _octetsToDiscard > 0 || _isLineToDiscard ? DiscardNext() : ReadClient();
            _isClientIgnored |= step == Step.NeedsStore && _hasStoreEnded;
        }

        if (_isClientIgnored)
        {
            Input.Clear();
        }

        IsHolding = step == Step.NeedsStore && !Input.IsEmpty;
    }

    private Step DiscardNext()
    {
        if (Input.IsEmpty)
        {
            return Step.NeedsClient;
        }

        if (_octetsToDiscard > 0)
        {
            var octets = (int)Math.Min(_octetsToDiscard, (ulong)Input.Length);
            _octetsToDiscard -= (ulong)octets;
            Input.Remove(octets);
            return Step.Done;
        }

        var length = LiteralHeaderScanner.Read(Input.Span, ref _literalMark, ref _literalSize);
        Input.Remove(length > 0 ? length : Input.Length);
        if (length > 0)
        {
            _isLineToDiscard = IsLiteralNext(_literalMark);
            _octetsToDiscard = _isLineToDiscard ? _literalSize : 0;
            _literalMark = LiteralHeaderScanner.None;
        }

        return Step.Done;
    }
}
