using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Text.Unicode;

namespace MailProxy.Store.Mime;

/// <summary>Finds character sets by their names, and decodes text. Use <see cref="Options"/> for all parsing and decoding with MimeKit.</summary>
internal static class MimeCharsets
{
    // Text is read as windows-1252 if it is not UTF-8 and names no known character set. Old programs write windows-1252 without naming it.
    private const string Fallback = "windows-1252";

    /// <summary>The maximum depth of nested parts, as in Dovecot (message-parser). Ordinary mail has at most about ten levels.</summary>
    public const int DepthLimit = 100;

    public static ParserOptions Options { get; } = new() { MaxMimeDepth = DepthLimit, CharsetEncoding = Encoding.GetEncoding(Fallback) };

    /// <summary>Finds a character set by name or alias. Returns null if the name is unknown.</summary>
    public static Encoding? Find(string name)
    {
        if (name.Length == 0)
        {
            return null;
        }

        // MimeKit knows names that were invented by mail programs. .NET knows all other names.
        return new ContentType("text", "plain") { Charset = name }.CharsetEncoding
            ?? Encoding.GetEncodings().FirstOrDefault(one => one.Name.Equals(name, StringComparison.OrdinalIgnoreCase))?.GetEncoding();
    }

    /// <summary>Decodes text. If the character set is missing, unknown or ASCII, UTF-8 is tried first.</summary>
    public static string Decode(ReadOnlySpan<byte> octets, string? name)
    {
        var encoding = name is null ? null : Find(name);
        if (encoding is null || encoding.CodePage == Encoding.ASCII.CodePage)
        {
            encoding = Utf8.IsValid(octets) ? Encoding.UTF8 : Find(Fallback)!;
        }

        // UTF-16 text that begins with this byte order mark is big-endian.
        var hasMark = octets is [0xFE, 0xFF, ..] && encoding.CodePage == Encoding.Unicode.CodePage;
        return (hasMark ? Encoding.BigEndianUnicode : encoding).GetString(octets);
    }

    // The code pages must be registered before MimeKit is used. MimeKit looks up each code page only once, and remembers if the lookup failed.
    [ModuleInitializer]
    [SuppressMessage("Usage", "CA2255", Justification = "Other code in the process may use MimeKit first.")]
    internal static void Register() => Encoding.RegisterProvider(CodePagesEncodingProvider.Instance);
}
