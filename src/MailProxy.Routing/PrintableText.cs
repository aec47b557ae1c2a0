namespace MailProxy.Routing;

/// <summary>Makes text from other programs safe for logs: short, on one line, without control characters.</summary>
public static class PrintableText
{
    private const int DefaultLimit = 300;

    public static string Of(string text, int limit = DefaultLimit)
    {
        var cut = text.Length > limit ? text[..limit] : text;
        return cut.Any(IsUnprintable) ? string.Create(cut.Length, cut, static (to, from) => Fill(to, from)) : cut;
    }

    private static bool IsUnprintable(char character) => char.IsControl(character) || ControlCharacters.Misleads(character);

    private static void Fill(Span<char> to, string from)
    {
        for (var i = 0; i < to.Length; i++)
        {
            to[i] = IsUnprintable(from[i]) ? ' ' : from[i];
        }
    }
}
