using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Text.Unicode;

namespace MailProxy.Store.Mime;

/// <summary>Finds character sets by their names, and decodes text.</summary>
/// <remarks>MimeKit is not asked for names: for each unknown one, it catches an exception and remembers the name for ever.</remarks>
internal static class MimeCharsets
{
    // Text is read as windows-1252 if it is not UTF-8 and names no known character set. Old programs write windows-1252 without naming it.
    private const string Fallback = "windows-1252";

    // The longest registered name has 45 characters.
    private const int LongestName = 64;

    private static readonly string[] NumberPrefixes = ["cp", "windows", "windowscp", "ibm"];

    /// <summary>Finds a character set by name or alias. Returns null if the name is unknown.</summary>
    public static Encoding? Find(string name) =>
        name.Length is 0 or > LongestName ? null
        : Names.CodePages.TryGetValue(KeyOf(name), out var codePage) ? Encoding.GetEncoding(codePage)
        : CodePagesEncodingProvider.Instance.GetEncoding(name);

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

    // Mail programs vary the punctuation of names, so only letters and digits count.
    private static string KeyOf(string name)
    {
        Span<char> key = stackalloc char[name.Length];
        var length = 0;
        foreach (var letter in name)
        {
            key[length] = char.ToLowerInvariant(letter);
            length += char.IsLetterOrDigit(letter) ? 1 : 0;
        }

        return new(key[..length]);
    }

    // The table is in a class of its own, so that it is made at its first use, after the code pages are registered.
    private static class Names
    {
        public static readonly FrozenDictionary<string, int> CodePages;

        // Names that mail programs write, and that the provider of code pages does not know.
        private static readonly (int CodePage, string Keys)[] Aliases =
        [
            (65001, "unicode unicode11utf8 unicode20utf8"), (20127, "ascii us ansix341968 ansix341986 iso646us csascii"), (1200, "utf16le ucs2"),
            (1201, "iso10646 iso106461 iso10646ucs2 unicodefffe"), (12000, "utf32le"), (28591, "latin1 l1 iso885911987 isoir100 csisolatin1 cp819 ibm819"),
            (949, "ksc5601 5601 ksc58611992 euckr0"), (950, "big50 big5hkscs big5eten0 big5hkscs0"), (936, "gb23120 gb231280 gb231219800 gbk0 xgbk"),
            (54936, "gb18030 gb180300"), (51932, "eucjp eucjp0 ujis ujis0"), (932, "pck jisx020819830 jisx021219900"), (50220, "iso2022jp"),
            (50225, "iso2022kr"), (51949, "euckr"), (52936, "hzgb2312"), (28603, "iso885913"), (28605, "iso885915"),
        ];

        [SuppressMessage("Performance", "CA1810", Justification = "Without a static constructor, the table may be made too early.")]
        static Names()
        {
            Dictionary<string, int> codePages = [];
            foreach (var known in Encoding.GetEncodings())
            {
                codePages[KeyOf(known.Name)] = known.CodePage;
                Array.ForEach(NumberPrefixes, prefix => codePages[prefix + known.CodePage.ToString(CultureInfo.InvariantCulture)] = known.CodePage);
            }

            foreach (var (codePage, keys) in Aliases)
            {
                Array.ForEach(keys.Split(' '), key => codePages[key] = codePage);
            }

            CodePages = codePages.ToFrozenDictionary();
        }
    }
}
