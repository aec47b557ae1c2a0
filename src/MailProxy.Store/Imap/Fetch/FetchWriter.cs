namespace MailProxy.Store.Imap.Fetch;

/// <summary>Writes FETCH responses. A message's structure and content are read only once, and only if an item needs them.</summary>
internal sealed class FetchWriter(ImapSession session, IReadOnlyList<FetchItem> items)
{
    private readonly bool _needsStructure = items.Any(item => item.Kind is FetchItemKind.Envelope or FetchItemKind.Body or FetchItemKind.BodyStructure);
    private readonly bool _needsContent =
        items.Any(item => item.Kind is FetchItemKind.Section or FetchItemKind.Binary or FetchItemKind.BinarySize or FetchItemKind.Preview);
    private readonly bool _needsId = items.Any(item => item.Kind == FetchItemKind.EmailId);
    private string? _emailId;

    /// <summary>True if a message was left out, because BINARY could not decode one of its parts.</summary>
    public bool HasUnknownEncoding { get; private set; }

    /// <summary>The UIDs of the messages that were left out, because they are damaged.</summary>
    public List<uint> Damaged { get; } = [];

    /// <summary>
    /// Writes the response for one message. If <paramref name="changed"/> is true, the message's flags have just changed, and the response includes them. If
    /// the message is gone, writes nothing and returns false.
    /// </summary>
    public async ValueTask<bool> WriteAsync(int index, bool changed)
    {
        try
        {
            return await WriteCheckedAsync(index, changed);
        }
        catch (DamagedContentException damage) when (!session.Client.IsMidResponse)
        {
            var uid = session.Selected![index].Uid;
            damage.Report(session.Logger, session.Mail!.User, session.Selected.Mailbox.Name, uid);
            Damaged.Add(uid);
            return !changed || await new FetchWriter(session, [FetchParser.Uid]).WriteAsync(index, changed);
        }
    }

    private async ValueTask<bool> WriteCheckedAsync(int index, bool changed)
    {
        var client = session.Client;
        var mailbox = session.Selected!.Mailbox;
        var message = session.Selected[index];
        var structure = _needsStructure ? await mailbox.ReadStructureAsync(message.Uid, client.Disconnected) : null;
        await using var content = _needsContent ? await mailbox.OpenContentAsync(message.Uid, client.Disconnected) : null;
        _emailId = _needsId ? ObjectIds.Of(mailbox, message) : null;
        if ((_needsStructure && structure is null) || (_needsContent && content is null) || (_needsId && _emailId is null))
        {
            return false;
        }

        var sections = content is null ? null : new MessageSections(content, session.TreeOf(message.Uid));
        var isDecodable = sections is null || items.All(item => item.Kind is not (FetchItemKind.Binary or FetchItemKind.BinarySize)
            || sections.FindPart(item.Section, client.Disconnected) is not { } part || DecodedPart.EncodingOf(part) is not null);
        HasUnknownEncoding |= !isDecodable;

        // If the client uses CONDSTORE, a response with changed flags must include UID and MODSEQ (RFC 7162 3.1).
        FetchItem[] implied = !changed ? [] : session.IsCondstore ? [FetchParser.Flags, FetchParser.Uid, FetchParser.ModSeq] : [FetchParser.Flags];
        var written = !isDecodable ? implied : changed ? [.. items, .. implied.Except(items)] : items;
        if (written.Count == 0)
        {
            return true;
        }

        // A response cannot be taken back. So all that it needs is read once before its first octet is written.
        var ranges = content is null ? null : written.Select(item => ReadAhead(item, content, sections!)).ToList();
        client.IsMidResponse = true;
        client.Write(string.Create(CultureInfo.InvariantCulture, $"* {index + 1} FETCH ("));
        for (var i = 0; i < written.Count; i++)
        {
            client.Write(i == 0 ? "" : " ");
            await WriteItemAsync(written[i], message, structure, content, sections, ranges?[i]);
        }

        session.KeepTree(message.Uid, sections?.Tree);
        client.Write(")\r\n");
        client.IsMidResponse = false;
        await client.FlushIfFullAsync();
        return true;
    }

    // Returns the ranges of a section, or null if the item is no section or the message does not have it.
    private List<OctetRange>? ReadAhead(FetchItem item, Stream content, MessageSections sections)
    {
        if (item.Kind is FetchItemKind.Preview or FetchItemKind.Binary or FetchItemKind.BinarySize)
        {
            MessageContent.Check(content);
        }

        if (item.Kind != FetchItemKind.Section || sections.Find(item.Section, session.Client.Disconnected) is not { } whole)
        {
            return null;
        }

        List<OctetRange> ranges = [.. OctetRange.Slice(whole, item.First, item.Count)];
        foreach (var range in ranges.Where(range => !range.IsBlankLine))
        {
            MessageContent.Check(content, range.Offset, range.Length);
        }

        return ranges;
    }

    private async ValueTask WriteItemAsync(
        FetchItem item, MessageEntry message, MessageStructure? structure, Stream? content, MessageSections? sections, List<OctetRange>? ranges)
    {
        var client = session.Client;
        client.Write(item.Label + " ");
        switch (item.Kind)
        {
            case FetchItemKind.Uid:
                client.Write(message.Uid.ToString(CultureInfo.InvariantCulture));
                break;
            case FetchItemKind.Flags:
                client.Write($"({session.Selected!.Flags(message)})");
                break;
            case FetchItemKind.InternalDate:
                client.Write($"\"{ImapDate.Format(message.InternalDate)}\"");
                break;
            case FetchItemKind.Size:
                client.Write(message.Size.ToString(CultureInfo.InvariantCulture));
                break;
            case FetchItemKind.ModSeq:
                client.Write(string.Create(CultureInfo.InvariantCulture, $"({message.ModSeq})"));
                break;
            case FetchItemKind.Envelope:
                client.Write(structure!.Envelope);
                break;
            case FetchItemKind.Body:
                client.Write(structure!.Body);
                break;
            case FetchItemKind.BodyStructure:
                client.Write(structure!.BodyStructure);
                break;
            case FetchItemKind.SaveDate:
                client.Write($"\"{ImapDate.Format(message.SaveDate)}\"");
                break;
            case FetchItemKind.EmailId:
                client.Write($"({_emailId})");
                break;
            case FetchItemKind.Preview:
                ImapStringWriter.WriteServerString(client.Output, Encoding.UTF8.GetBytes(MessagePreview.Of(content!, sections!.ReadTree(client.Disconnected))));
                break;
            case FetchItemKind.Binary or FetchItemKind.BinarySize:
                await WriteBinaryAsync(item, content!, sections!.FindPart(item.Section, client.Disconnected));
                break;
            case FetchItemKind.Section when ranges is not null:
                await client.WriteLiteralAsync(content!, ranges);
                break;
            default:
                client.Write("NIL");
                break;
        }
    }

    // The part is decoded twice: once to find its size, which must be sent first, and once to send its octets.
    private async ValueTask WriteBinaryAsync(FetchItem item, Stream content, MimeNode? part)
    {
        await using var counted = part is null ? Stream.Null : DecodedPart.Open(content, part);
        DecodedPart.Skip(counted, item.First);
        var (length, hasNul) = DecodedPart.Skip(counted, item.Count);
        if (item.Kind == FetchItemKind.BinarySize || part is null)
        {
            session.Client.Write(item.Kind == FetchItemKind.BinarySize ? length.ToString(CultureInfo.InvariantCulture) : "NIL");
            return;
        }

        await using var sent = DecodedPart.Open(content, part);
        DecodedPart.Skip(sent, item.First);
        await session.Client.WriteBinaryAsync(sent, length, hasNul);
    }
}
