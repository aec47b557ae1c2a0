using MailProxy.Protocols.Imap;
using MailProxy.Store.Engine;
using MailProxy.Store.Engine.Blobs;
using MailProxy.Store.Imap.Search;
using MailProxy.Store.Imap.Sort;
using MailProxy.Store.Mime;
using MailProxy.Store.Sieve;
using MimeKit;

namespace MailProxy.Fuzz.Tests.Store;

/// <summary>All that the store derives from a message, which is the input.</summary>
internal sealed class MimeTarget : FuzzTarget
{
    private static readonly string[] Fields = ["From", "To", "Subject", "Date", "References", "Content-Type", "Content-Disposition"];

    public override string[] Traced => ["Store.Mime", "Store.Imap", "Store.Sieve", "Store.Engine.Blobs"];

    // A message is read about ten times here.
    public override (long Fixed, long PerOctet) Allowance => (4 << 20, 3_000);

    public override IEnumerable<byte[]> Seeds() => SourceStrings.In("tests/MailProxy.Store.Tests/Mime/*")
        .Concat(SourceStrings.In("tests/MailProxy.Store.Tests/Imap/ImapSort*").Where(text => text.Contains(':')))
        .Select(AsMessage).OfType<string>().Concat(ScratchStore.Messages).Select(Encoding.Latin1.GetBytes);

    public override IEnumerable<string> Words() => SourceStrings.WordsIn("src/MailProxy.Store/Mime/*")
        .Concat(Fields.Concat(["Sender", "Reply-To", "Cc", "Bcc", "Message-ID", "In-Reply-To"]).Select(name => $"\r\n{name}: "))
        .Concat(((string[])["Transfer-Encoding", "Language", "Location", "ID", "MD5", "Description"]).Select(name => $"\r\nContent-{name}: "))
        .Concat(["uuencode", "begin 644 a\r\n", "utf-7", "utf-16", "iso-2022-jp", "=?utf-8?b?", "?=", "*0*=", "&#x", "<!--", "Re: ", "[fwd: ", "xn--"]);

    public override void Run(byte[] input)
    {
        var content = new MemoryStream(input);
        var structure = new MimeKitMessageAnalyzer().AnalyzeAsync(content, default).AsTask().GetAwaiter().GetResult();
        Array.ForEach([structure.Envelope, structure.Body, structure.BodyStructure], CheckList);
        ReadEnvelope(structure.Envelope);

        var sections = new MessageSections(content);
        var tree = sections.ReadTree(default);
        ReadParts(content, sections, tree, []);
        MessagePreview.Of(content, tree);
        SearchedTexts.Read(content, default);
        var header = MimeTreeReader.ReadHeader(content, default).Header;
        header.Fields.ForEach(field => SearchTextKeys.Value(field));
        _ = MessageIds.Ids(header, HeaderId.References).Concat(MessageIds.Ids(header, HeaderId.InReplyTo)).ToList();
        Assert.Equal(input.Length, new PieceSplitter(content, SingleInstance.Parts, (piece, _) => piece).Split().Sum(piece => piece.Length));
        ReadForSieve(new("joe@example.net", input.Length, () => new MemoryStream(input)));
    }

    // Many tests have only the value of a field.
    private static string? AsMessage(string text) => text.Contains('\n') ? text
        : text.Contains("=?") || text.Contains("re:", StringComparison.OrdinalIgnoreCase) ? $"Subject: {text}\r\n\r\n"
        : text.Contains('@') ? $"From: {text}\r\n\r\n"
        : text.Contains('=') ? $"Content-Type: {(text.Contains('/') ? "" : "text/plain; ")}{text}\r\n\r\nx" : null;

    // Clients must be able to read it: one list of strings, atoms and lists (RFC 9051 9).
    private static void CheckList(byte[] list)
    {
        var reader = new ImapArgumentReader(list);
        var depth = 0;
        do
        {
            var step = reader.TryRead((byte)'(') ? 1 : reader.TryRead((byte)')') ? -1 : 0;
            if (step == 0 && !reader.TryReadSpace() && !reader.TryReadAstring(out _))
            {
                break;
            }

            depth += step;
        }
        while (depth > 0);

        if (depth != 0 || !reader.AtEnd || list.Contains((byte)0))
        {
            throw new FindingException($"This is no list: {Encoding.Latin1.GetString(list)}");
        }
    }

    private static void ReadEnvelope(byte[] envelope)
    {
        SearchDateKeys.Sent(envelope);
        SortValues.Subject(envelope);
        foreach (var field in Enum.GetValues<EnvelopeField>())
        {
            _ = field is >= EnvelopeField.From and <= EnvelopeField.Bcc
                ? SearchTextKeys.Text(Envelope.Addresses(envelope, field)) : EncodedWords.Decode(Envelope.Text(envelope, field));
        }
    }

    private static void ReadParts(Stream content, MessageSections sections, MimeNode part, int[] path)
    {
        Assert.True(0 <= part.Begin && part.Begin <= part.HeaderEnd && part.HeaderEnd <= part.End && part.End <= content.Length, "A part has wrong offsets.");
        foreach (var kind in Enum.GetValues<SectionPart>())
        {
            var ranges = sections.Find(new(path, kind, ["subject"]), default) ?? [];
            Assert.True(ranges.All(range => range.IsBlankLine || (range is { Offset: >= 0, Length: >= 0 } && range.Offset + range.Length <= content.Length)));
        }

        using (var decoded = DecodedPart.Open(content, part))
        {
            DecodedPart.Skip(decoded, long.MaxValue);
        }

        // A client asks for a few parts only.
        foreach (var (number, child) in part.Children.Take(path.Length < 4 ? 3 : 0).Index())
        {
            ReadParts(content, sections, child, [.. path, number + 1]);
        }
    }

    private static void ReadForSieve(SieveMessage message)
    {
        try
        {
            _ = message.Addresses("from").Concat(message.Addresses("to")).Concat(message.Values("subject")).Append(message.RawBody).ToList();
            message.Texts([""], _ => { });
            message.Texts(null, _ => { });
            VacationReply.AddressFor(message, "alice@example.org", "alice+lists@example.org");
            var vacation = new Vacation("away", 7, null, null, [], IsMime: false, "");
            if (VacationReply.FindObstacle(vacation, message, "alice@example.org") is null)
            {
                VacationReply.Write(vacation, message, "alice@example.org", DateTimeOffset.UnixEpoch);
            }
        }
        catch (CutViewException)
        {
            // The message exceeds a limit, which a script reports as an error.
        }
    }
}
