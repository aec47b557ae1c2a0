using MailProxy.Store.Imap.Commands;

namespace MailProxy.Store.Imap.Append;

/// <summary>
/// Reads the arguments of APPEND as they arrive. The command text is buffered, together with its short literals. A long literal is not buffered: the buffered
/// text ends with the literal's size, such as <c>{90000}</c>. The unread literal is then in <see cref="ImapSession.Literal"/>.
/// </summary>
internal sealed class AppendInput(ImapSession session, ReadOnlyMemory<byte> arguments)
{
    private ReadOnlyMemory<byte> _rest = arguments;

    public bool AtEnd => _rest.IsEmpty;

    /// <summary>
    /// Reads the text after a long literal. Returns null if the text is malformed. If the text is too long or incomplete, the session ends, because the start
    /// of the next command is unknown.
    /// </summary>
    public static async ValueTask<ReadOnlyMemory<byte>?> ReadRestAsync(ImapSession session)
    {
        var rest = await session.Client.ReadRestAsync();
        session.Literal = rest.Literal;
        if (rest.Kind is ImapInputKind.TooLong or ImapInputKind.Closed)
        {
            session.Client.Write("* BYE [TOOBIG] The command is too long or incomplete.\r\n");
            session.IsEnding = true;
        }

        return rest.Command is { } command ? ExtraBlanks.Remove(command.Arguments) : (ReadOnlyMemory<byte>?)null;
    }

    public bool IsNext(string text) => _rest.Length >= text.Length && Ascii.EqualsIgnoreCase(_rest.Span[..text.Length], text);

    public bool TryRead(string text)
    {
        var isNext = IsNext(text);
        _rest = isNext ? _rest[text.Length..] : _rest;
        return isNext;
    }

    /// <summary>Reads a single sequence number or UID, and the space after it.</summary>
    public bool TryReadOneMessage(out ImapSequenceSet? set)
    {
        var reader = new ImapArgumentReader(_rest.Span);
        return MessageSet.TryReadFirst(ref reader, out set) && !_rest.Span[..^reader.Rest.Length].ContainsAny(":,"u8) && Advance(reader);
    }

    public bool TryReadMailbox(out string name)
    {
        var reader = new ImapArgumentReader(_rest.Span);
        return session.Names.TryRead(ref reader, out name) && reader.IsNext((byte)' ') && Advance(reader);
    }

    public bool TryReadText(out string text)
    {
        var reader = new ImapArgumentReader(_rest.Span);
        var isRead = reader.TryReadAstring(out var octets);
        text = Encoding.UTF8.GetString(octets);
        return isRead && Advance(reader);
    }

    public bool TryReadOptions(out MessageFlags flags, out List<string> keywords, out DateTimeOffset? date)
    {
        (flags, keywords, date) = (MessageFlags.None, [], null);
        var reader = new ImapArgumentReader(_rest.Span);
        if (reader.IsNext((byte)'(') && !(FlagText.TryReadList(ref reader, out flags, out keywords) && reader.TryReadSpace()))
        {
            return false;
        }

        if (reader.IsNext((byte)'"'))
        {
            if (!ImapDate.TryReadDateTime(ref reader, out var time) || !reader.TryReadSpace())
            {
                return false;
            }

            date = time;
        }

        return Advance(reader);
    }

    /// <summary>Reads the line that announces a literal, such as <c>{310}</c>.</summary>
    public long? TryReadLiteralSize()
    {
        var reader = new ImapArgumentReader(_rest.Span);
        return reader.TryRead((byte)'{') && reader.TryReadNumber(out long size) && Advance(reader) && (TryRead("+}\r\n") || TryRead("}\r\n")) ? size : null;
    }

    /// <summary>Passes a literal's octets to a callback. Returns false if the command text after the literal is malformed.</summary>
    public async ValueTask<bool> ReadLiteralAsync(long size, Func<ReadOnlyMemory<byte>, CancellationToken, ValueTask> take)
    {
        if (!AtEnd || session.Literal is not { } literal)
        {
            var octets = _rest[..(int)size];
            _rest = _rest[(int)size..];
            await take(octets, session.Client.Disconnected);
            return true;
        }

        session.Literal = null;
        if (literal.IsSynchronizing)
        {
            await session.Client.WriteAndFlushAsync("+ Ready.\r\n");
        }

        // Even if storing fails, the whole message must be read, because the rest of it would otherwise be taken for commands.
        StoreFaultException? fault = null;
        await session.Client.ReadLiteralAsync(
            literal,
            async (piece, cancellationToken) =>
            {
                try
                {
                    await (fault is null ? take(piece, cancellationToken) : ValueTask.CompletedTask);
                }
                catch (StoreFaultException exception)
                {
                    fault = exception;
                }
            });
        var rest = await ReadRestAsync(session);
        _rest = rest ?? default;
        return fault is null ? rest is not null : throw new StoreFaultException(fault.Kind, fault.Message, fault);
    }

    private bool Advance(ImapArgumentReader reader)
    {
        _rest = _rest[^reader.Rest.Length..];
        return true;
    }
}
