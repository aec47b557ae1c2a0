using System.Text.RegularExpressions;

namespace MailProxy.Fuzz.Tests;

/// <summary>
/// Reads the string literals of this repository's C# files. Those of tests are seeds, and those of parsers are words. So a new test or keyword reaches the
/// fuzzer by itself. Each character of a result stands for one octet (Latin-1).
/// </summary>
internal static partial class SourceStrings
{
    private static readonly string Root = FindRoot(AppContext.BaseDirectory);

    /// <param name="pattern">A folder and a pattern for file names, such as <c>tests/MailProxy.Store.Tests/Mime/*</c>.</param>
    public static IEnumerable<string> In(string pattern) =>
        System.IO.Directory.GetFiles(Path.Combine(Root, Path.GetDirectoryName(pattern)!), Path.GetFileName(pattern) + ".cs", SearchOption.AllDirectories)
            .Order(StringComparer.Ordinal).SelectMany(file => Literal().Matches(File.ReadAllText(file, Encoding.Latin1))).Select(TextOf)
            .Where(text => text.Length > 0).Distinct();

    /// <summary>Returns the literals that may be keywords.</summary>
    public static IEnumerable<string> WordsIn(string pattern) => In(pattern).SelectMany(text => text.EndsWith('.') ? [] : text.Split(' '));

    private static string TextOf(Match literal) => literal.Groups["raw"] is { Success: true } raw
        ? string.Join("\r\n", raw.Value.Split('\n').Select(line => line[Math.Min(line.Length, literal.Groups["indent"].Length)..]))
        : Escape().Replace(literal.Groups["plain"].Value, escape => escape.Value[1..] switch
        {
            "r" => "\r",
            "n" => "\n",
            "t" => "\t",
            "0" => "\0",
            { Length: 1 } itself => itself,
            var number => ((char)Convert.ToInt32(number[1..], 16)).ToString(),
        });

    private static string FindRoot(string? folder) => folder is null ? throw new DirectoryNotFoundException("Run this program inside the repository.")
        : File.Exists(Path.Combine(folder, "MailProxy.sln")) ? folder : FindRoot(Path.GetDirectoryName(folder));

    // Comments and the character '"' are matched only to be passed over.
    [GeneratedRegex(@"//.*|'\\?""'|""{3}\n(?<raw>(?s:.*?))\n(?<indent> *)""{3}|""{3}(?<raw>.*?)""{3}|""(?<plain>(?:\\.|[^""\\\n])*)""")]
    private static partial Regex Literal();

    [GeneratedRegex(@"\\(?:x[0-9A-Fa-f]{1,4}|u[0-9A-Fa-f]{4}|.)")]
    private static partial Regex Escape();
}
