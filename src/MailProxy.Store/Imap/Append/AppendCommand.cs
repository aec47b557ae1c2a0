using MailProxy.Store.Imap.Commands;

namespace MailProxy.Store.Imap.Append;

/// <summary>
/// APPEND (RFC 9051 6.3.12) with APPENDUID (RFC 4315), MULTIAPPEND (RFC 3502), CATENATE (RFC 4469) and BINARY (RFC 3516), and REPLACE (RFC 8508):
/// <code>
/// APPEND mailbox 1*(SP message)
/// REPLACE number SP mailbox SP message
/// message = [flag-list SP] [date-time SP] (literal / "~" literal / "UTF8 (~" literal ")" / "CATENATE (" part *(SP part) ")")
/// part    = "TEXT" SP literal / "URL" SP url
/// </code>
/// A long message is written to a draft as it arrives. The mailbox is looked up before the client is asked to send the message.
/// </summary>
internal sealed class AppendCommand(ImapSession session, AppendInput input) : IAsyncDisposable
{
    /// <summary>
    /// The maximum number of messages in a command. The same limit applies to the CATENATE parts of one message. Each message holds a buffer or a file until
    /// the command ends.
    /// </summary>
    public const int MessageLimit = 256;

    private static readonly ImapReply Syntax = ImapReply.Bad("Expected a mailbox name, optional flags and date, and the message as a literal.");

    private readonly List<NewMessage> _messages = [];

    public static async ValueTask<ImapReply> RunAsync(ImapSession session, ImapCommand command)
    {
        var input = new AppendInput(session, command.Arguments);
        ImapSequenceSet? set = null;
        if ((command.Verb != "APPEND" && !input.TryReadOneMessage(out set)) || !input.TryReadMailbox(out var target))
        {
            return Syntax;
        }

        var old = set is null ? null : session.Selected!.Resolve(set, MessageSet.IsByUid(command));
        if (old is not null && (old.Count == 0 || session.Selected!.IsReadOnly))
        {
            return old.Count == 0 ? ImapReply.No("No such message.") : ImapReply.ReadOnly;
        }

        await using var mailbox = session.Mail!.OpenForAppend(target);
        await using var append = new AppendCommand(session, input);
        if ((mailbox is null ? ImapReply.TryCreate : await append.ReadMessagesAsync(old is null ? MessageLimit : 1)) is { } failure)
        {
            return failure;
        }

        var uids = await mailbox!.AppendAsync(
            append._messages, old is null ? null : (session.Selected!.Mailbox, session.Selected[old[0]].Uid), session.Client.Disconnected);
        var code = string.Create(CultureInfo.InvariantCulture, $"[APPENDUID {mailbox.UidValidity} {ImapSequenceSet.Format(uids)}]");

        // APPENDUID must come before the EXPUNGE response (RFC 8508 4.3).
        session.Client.Write(old is null ? "" : $"* OK {code} Replaced.\r\n");
        return ImapReply.Ok(old is null ? $"{code} APPEND completed." : "REPLACE completed.");
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var message in _messages)
        {
            await message.Draft.DisposeAsync();
        }
    }

    private async ValueTask<ImapReply?> ReadMessagesAsync(int most)
    {
        do
        {
            if (!input.TryRead(" ") || !input.TryReadOptions(out var flags, out var keywords, out var date))
            {
                return Syntax;
            }

            if (_messages.Count == most)
            {
                return most == 1 ? Syntax : ImapReply.No(string.Create(CultureInfo.InvariantCulture, $"[LIMIT] Append at most {most} messages at once."));
            }

            var draft = await session.Engine.BeginMessageAsync(session.Client.Disconnected);
            _messages.Add(new(draft, flags, keywords, date ?? session.Now));
            if ((await ReadContentAsync(draft) ?? (draft.Size == 0 ? ImapReply.No("[CANNOT] The message is empty.") : null)) is { } failure)
            {
                return failure;
            }

            await draft.CompleteAsync(session.Client.Disconnected);
        }
        while (!input.AtEnd);
        return null;
    }

    private async ValueTask<ImapReply?> ReadContentAsync(IMessageDraft draft)
    {
        var lines = new CrlfWriter(draft);
        if (input.TryRead("CATENATE ("))
        {
            var parts = 0;
            do
            {
                if ((++parts > MessageLimit ? ImapReply.No("[LIMIT] The message has too many parts.") : await ReadPartAsync(draft, lines)) is { } failure)
                {
                    return failure;
                }
            }
            while (input.TryRead(" "));
            return input.TryRead(")") ? null : Syntax;
        }

        if (!input.TryRead("~"))
        {
            return await ReadTextAsync(draft, lines);
        }

        await using var binary = new BinaryMessage();
        var refusal = await ReadLiteralAsync(0, binary.WriteAsync);
        await (refusal is null ? binary.CopyToAsync(lines, session.Client.Disconnected) : ValueTask.CompletedTask);
        return refusal;
    }

    private async ValueTask<ImapReply?> ReadPartAsync(IMessageDraft draft, CrlfWriter lines)
    {
        if (!input.TryRead("URL "))
        {
            return input.TryRead("TEXT ~") || input.TryRead("TEXT ") || input.IsNext("UTF8 ") ? await ReadTextAsync(draft, lines) : Syntax;
        }

        if (!input.TryReadText(out var text))
        {
            return Syntax;
        }

        await using var url = await MessageUrl.OpenAsync(session, text);
        if (url is null || draft.Size + url.Size > session.Options.MessageLimit)
        {
            return url is null ? ImapReply.No($"[BADURL {MessageUrl.Printable(text)}] No such message or part.") : TooBig();
        }

        await url.CopyToAsync(lines, session.Client.Disconnected);
        return null;
    }

    private async ValueTask<ImapReply?> ReadTextAsync(IMessageDraft draft, CrlfWriter lines)
    {
        var isUtf8 = input.TryRead("UTF8 (~");
        return await ReadLiteralAsync(draft.Size, lines.WriteAsync) ?? (!isUtf8 || input.TryRead(")") ? null : Syntax);
    }

    private async ValueTask<ImapReply?> ReadLiteralAsync(long before, Func<ReadOnlyMemory<byte>, CancellationToken, ValueTask> take)
    {
        if (input.TryReadLiteralSize() is not { } size)
        {
            return Syntax;
        }

        return size > session.Options.MessageLimit - before ? TooBig() : await input.ReadLiteralAsync(size, take) ? null : Syntax;
    }

    private ImapReply TooBig() =>
        ImapReply.No(string.Create(CultureInfo.InvariantCulture, $"[TOOBIG] The message is larger than {session.Options.MessageLimit} octets."));
}
