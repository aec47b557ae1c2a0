namespace MailProxy.Routing.Consul;

/// <summary>
/// A store's warnings as the output of its check in Consul: <c>TEXT | TEXT [codes: CODE CODE]</c>.
/// </summary>
internal static class CheckOutput
{
    private const string Separator = " | ";
    private const string CodesMark = " [codes: ";

    // Consul keeps the first 4 KiB, and must not cut the codes off.
    private const int LongestText = 300;

    private static readonly FrozenDictionary<string, StoreWarningCode> Codes =
        Enum.GetValues<StoreWarningCode>().ToFrozenDictionary(NameOf);

    /// <summary>Returns null if there is no warning.</summary>
    public static string? Write(IReadOnlyList<StoreWarning> warnings)
    {
        if (warnings.Count == 0)
        {
            return null;
        }

        var texts = warnings.Select(warning => PrintableText.Of(warning.Text, LongestText).Replace('|', '/'));
        var codes = warnings.Select(warning => NameOf(warning.Code ?? StoreWarningCode.Other));
        return $"{string.Join(Separator, texts)}{CodesMark}{string.Join(' ', codes)}]";
    }

    /// <summary>Reads the output of any check. Unless each text has a code, none gets one.</summary>
    public static IEnumerable<StoreWarning> Read(string output)
    {
        var (joined, codes) = Split(output);
        var texts = joined.Split(Separator).Select(text => PrintableText.Of(text, LongestText).Trim()).ToList();
        if (codes.Length != texts.Count)
        {
            return texts.Select(text => new StoreWarning(null, text));
        }

        return texts.Zip(codes, (text, code) => new StoreWarning(Codes.GetValueOrDefault(code, StoreWarningCode.Other), text));
    }

    public static bool HasCodes(string output) => Split(output).Codes.Length > 0;

    public static string WithoutCodes(string output) => Split(output).Texts;

    private static (string Texts, string[] Codes) Split(string output)
    {
        var mark = output.LastIndexOf(CodesMark, StringComparison.Ordinal);
        if (mark < 0 || !output.EndsWith(']'))
        {
            return (output, []);
        }

        return (output[..mark], output[(mark + CodesMark.Length)..^1].Split(' '));
    }

    private static string NameOf(StoreWarningCode code) => JsonNamingPolicy.SnakeCaseLower.ConvertName(code.ToString());
}
