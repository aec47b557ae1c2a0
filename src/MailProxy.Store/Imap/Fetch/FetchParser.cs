using MailProxy.Store.Imap.Commands;

namespace MailProxy.Store.Imap.Fetch;

/// <summary>
/// Reads the arguments of FETCH (RFC 9051 9, RFC 7162 7):
/// <code>
/// sequence-set SP ("ALL" / "FULL" / "FAST" / fetch-att / "(" fetch-att *(SP fetch-att) ")") [SP "(" modifier *(SP modifier) ")"]
/// modifier = "CHANGEDSINCE" SP n / "VANISHED" / "PARTIAL" SP range
/// </code>
/// <see cref="SectionParser"/> reads the sections of BODY[...].
/// </summary>
internal static class FetchParser
{
    private static readonly SearchValues<byte> NameOctets = SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789."u8);

    private static readonly FetchItem InternalDate = new(FetchItemKind.InternalDate, "INTERNALDATE");
    private static readonly FetchItem Size = new(FetchItemKind.Size, "RFC822.SIZE");
    private static readonly FetchItem Envelope = new(FetchItemKind.Envelope, "ENVELOPE");
    private static readonly FetchItem Body = new(FetchItemKind.Body, "BODY");

    public static FetchItem Flags { get; } = new(FetchItemKind.Flags, "FLAGS");

    /// <summary>The item UID, which UID FETCH always returns.</summary>
    public static FetchItem Uid { get; } = new(FetchItemKind.Uid, "UID");

    /// <summary>The item MODSEQ, which CHANGEDSINCE implies.</summary>
    public static FetchItem ModSeq { get; } = new(FetchItemKind.ModSeq, "MODSEQ");

    /// <summary>Reads the arguments of FETCH. Returns null if the arguments are malformed.</summary>
    public static FetchRequest? TryRead(ReadOnlySpan<byte> octets)
    {
        var arguments = new ImapArgumentReader(octets);
        if (!MessageSet.TryReadFirst(ref arguments, out var set) || !TryReadItems(ref arguments, out var items))
        {
            return null;
        }

        FetchRequest? request = new(set, items);
        if (arguments.TryReadSpace() && arguments.TryRead((byte)'('))
        {
            do
            {
                request = ReadModifier(ref arguments, request);
            }
            while (request is not null && arguments.TryReadSpace());
            request = arguments.TryRead((byte)')') ? request : null;
        }

        return arguments.AtEnd ? request : null;
    }

    public static bool TryReadItems(ref ImapArgumentReader arguments, out List<FetchItem> items)
    {
        items = [];
        if (!arguments.TryRead((byte)'('))
        {
            return TryReadItem(ref arguments, items, mayBeMacro: true);
        }

        do
        {
            CommandLimit.FetchItems.Check(items.Count + 1);
            if (!TryReadItem(ref arguments, items, mayBeMacro: false))
            {
                return false;
            }
        }
        while (arguments.TryReadSpace());
        return arguments.TryRead((byte)')');
    }

    private static FetchRequest? ReadModifier(ref ImapArgumentReader arguments, FetchRequest request)
    {
        if (arguments.TryReadWord("CHANGEDSINCE"))
        {
            return arguments.TryReadSpace() && arguments.TryReadNumber(out ulong since) ? request with { ChangedSince = since } : null;
        }

        if (arguments.TryReadWord("PARTIAL"))
        {
            return PartialRange.TryRead(ref arguments) is { } range ? request with { Partial = range } : null;
        }

        return arguments.TryReadWord("VANISHED") ? request with { WantsVanished = true } : null;
    }

    private static bool TryReadItem(ref ImapArgumentReader arguments, List<FetchItem> items, bool mayBeMacro)
    {
        if (!arguments.TryReadWhile(NameOctets, out var octets))
        {
            return false;
        }

        var name = Encoding.ASCII.GetString(octets).ToUpperInvariant();
        if (arguments.IsNext((byte)'['))
        {
            var item = name is "BODY" or "BODY.PEEK" or "BINARY" or "BINARY.PEEK" or "BINARY.SIZE" ? SectionParser.TryRead(ref arguments, name) : null;
            items.Add(item!);
            return item is not null;
        }

        // LAZY allows the server to leave out a preview that takes long (RFC 8970 4.1). This server ignores LAZY, because all its previews are fast.
        var lazy = arguments;
        if (name == "PREVIEW" && lazy.TryReadSpace() && lazy.TryRead((byte)'(') && lazy.TryReadWord("LAZY") && lazy.TryRead((byte)')'))
        {
            arguments = lazy;
        }

        FetchItem[]? found = name switch
        {
            "ALL" when mayBeMacro => [Flags, InternalDate, Size, Envelope],
            "FAST" when mayBeMacro => [Flags, InternalDate, Size],
            "FULL" when mayBeMacro => [Flags, InternalDate, Size, Envelope, Body],
            "UID" => [Uid],
            "FLAGS" => [Flags],
            "INTERNALDATE" => [InternalDate],
            "RFC822.SIZE" => [Size],
            "MODSEQ" => [ModSeq],
            "ENVELOPE" => [Envelope],
            "BODY" => [Body],
            "BODYSTRUCTURE" => [new(FetchItemKind.BodyStructure, name)],
            "SAVEDATE" => [new(FetchItemKind.SaveDate, name)],
            "EMAILID" => [new(FetchItemKind.EmailId, name)],
            "THREADID" => [new(FetchItemKind.ThreadId, name)],
            "PREVIEW" => [new(FetchItemKind.Preview, name)],
            "RFC822" => [new(FetchItemKind.Section, name) { SetsSeen = true }],
            "RFC822.HEADER" => [new(FetchItemKind.Section, name) { Section = SectionSpec.Header }],
            "RFC822.TEXT" => [new(FetchItemKind.Section, name) { Section = SectionSpec.Text, SetsSeen = true }],
            _ => null,
        };
        items.AddRange(found ?? []);
        return found is not null;
    }
}

/// <param name="Label">The item's name in the response.</param>
internal sealed record FetchItem(FetchItemKind Kind, string Label)
{
    /// <summary>The part of the message to fetch, if the kind is <see cref="FetchItemKind.Section"/>.</summary>
    public SectionSpec Section { get; init; } = SectionSpec.Whole;

    /// <summary>The offset of the first octet to fetch, as given in <c>&lt;first.count&gt;</c>.</summary>
    public long First { get; init; }

    /// <summary>The maximum number of octets to fetch, as given in <c>&lt;first.count&gt;</c>.</summary>
    public long Count { get; init; } = long.MaxValue;

    /// <summary>True if fetching the item marks the message as \Seen.</summary>
    public bool SetsSeen { get; init; }
}
