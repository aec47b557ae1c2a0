using MailProxy.Store.Imap.Commands;

namespace MailProxy.Store.Imap.Fetch;

/// <summary>
/// Reads the section in the FETCH items BODY[...] and BINARY[...] (RFC 9051 9). BINARY takes only numbers:
/// <code>
/// section = "[" [part *("." part) ["." text]] / [text] "]" ["&lt;" first "." count "&gt;"]
/// text    = "HEADER" / "HEADER.FIELDS" [".NOT"] SP "(" names ")" / "TEXT" / "MIME"
/// </code>
/// </summary>
internal static class SectionParser
{
    private static readonly SearchValues<byte> Letters = SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz."u8);

    /// <summary>Reads a section, beginning with its opening bracket. Returns null if the section is malformed.</summary>
    public static FetchItem? TryRead(ref ImapArgumentReader arguments, string name)
    {
        if (!arguments.TryRead((byte)'[') || !TryReadPath(ref arguments, out var path)
            || !TryReadText(ref arguments, path.Count > 0, out var part, out var fields)
            || !arguments.TryRead((byte)']') || !TryReadPartial(ref arguments, out var first, out var count))
        {
            return null;
        }

        var section = new SectionSpec(path, part, fields);
        var (kind, label) = name switch
        {
            "BINARY.SIZE" => (FetchItemKind.BinarySize, name),
            "BINARY" or "BINARY.PEEK" => (FetchItemKind.Binary, "BINARY"),
            _ => (FetchItemKind.Section, "BODY"),
        };
        return (kind != FetchItemKind.Section && part != SectionPart.All) || (kind == FetchItemKind.BinarySize && first is not null)
            ? null
            : new(kind, label + Label(section, first)) { Section = section, First = first ?? 0, Count = count, SetsSeen = name is "BODY" or "BINARY" };
    }

    /// <summary>Reads a section without its brackets, which is the form in an IMAP URL.</summary>
    public static SectionSpec? TryRead(string section)
    {
        var arguments = new ImapArgumentReader(Encoding.UTF8.GetBytes($"[{section}]"));
        return TryRead(ref arguments, "BODY") is { } item && arguments.AtEnd ? item.Section : null;
    }

    private static bool TryReadPath(ref ImapArgumentReader arguments, out List<int> path)
    {
        path = [];
        while (arguments.TryReadNumber(out int number))
        {
            CommandLimit.PartNumbers.Check(path.Count + 1);
            if (number == 0)
            {
                return false;
            }

            path.Add(number);
            if (!arguments.TryRead((byte)'.'))
            {
                return arguments.IsNext((byte)']');
            }
        }

        // A path that ends in a dot, like "1.", is malformed.
        return path.Count == 0 || !arguments.IsNext((byte)']');
    }

    private static bool TryReadText(ref ImapArgumentReader arguments, bool isPart, out SectionPart part, out List<string> fields)
    {
        part = SectionPart.All;
        fields = [];
        if (!arguments.TryReadWhile(Letters, out var word))
        {
            return arguments.IsNext((byte)']');
        }

        switch (Encoding.ASCII.GetString(word).ToUpperInvariant())
        {
            case "HEADER":
                part = SectionPart.Header;
                return true;
            case "TEXT":
                part = SectionPart.Text;
                return true;
            case "MIME" when isPart:
                part = SectionPart.Mime;
                return true;
            case "HEADER.FIELDS":
                part = SectionPart.HeaderFields;
                return TryReadFields(ref arguments, fields);
            case "HEADER.FIELDS.NOT":
                part = SectionPart.HeaderFieldsNot;
                return TryReadFields(ref arguments, fields);
            default:
                return false;
        }
    }

    private static bool TryReadFields(ref ImapArgumentReader arguments, List<string> fields)
    {
        if (!arguments.TryReadSpace() || !arguments.TryRead((byte)'('))
        {
            return false;
        }

        do
        {
            CommandLimit.FieldNames.Check(fields.Count + 1);

            // A field name must be printable ASCII (RFC 5322 2.2), because the response repeats the name.
            if (!arguments.TryReadAstring(out var name) || name.Length == 0 || name.AsSpan().ContainsAnyExceptInRange((byte)0x21, (byte)0x7E))
            {
                return false;
            }

            fields.Add(Encoding.ASCII.GetString(name));
        }
        while (arguments.TryReadSpace());
        return arguments.TryRead((byte)')');
    }

    private static bool TryReadPartial(ref ImapArgumentReader arguments, out long? first, out long count)
    {
        first = null;
        count = long.MaxValue;
        if (!arguments.TryRead((byte)'<'))
        {
            return true;
        }

        if (!arguments.TryReadNumber(out long from) || !arguments.TryRead((byte)'.') || !arguments.TryReadNumber(out count))
        {
            return false;
        }

        first = from;
        return count > 0 && arguments.TryRead((byte)'>');
    }

    private static string Label(SectionSpec section, long? first)
    {
        var text = section.Part switch
        {
            SectionPart.Header => "HEADER",
            SectionPart.Text => "TEXT",
            SectionPart.Mime => "MIME",
            SectionPart.HeaderFields => $"HEADER.FIELDS ({Names(section.Fields)})",
            SectionPart.HeaderFieldsNot => $"HEADER.FIELDS.NOT ({Names(section.Fields)})",
            _ => "",
        };
        var path = string.Join('.', section.Path.Select(number => number.ToString(CultureInfo.InvariantCulture)));
        var origin = first is null ? "" : string.Create(CultureInfo.InvariantCulture, $"<{first}>");
        return $"[{path}{(path.Length > 0 && text.Length > 0 ? "." : "")}{text}]{origin}";
    }

    private static string Names(IReadOnlyList<string> fields) => string.Join(' ', fields.Select(Quote));

    private static string Quote(string name) =>
        Encoding.ASCII.GetBytes(name).AsSpan().ContainsAnyExcept(ImapOctets.Atom)
            ? $"\"{name.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal)}\""
            : name;
}
