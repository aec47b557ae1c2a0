using System.Text.RegularExpressions;

namespace MailProxy.Store.Sieve;

/// <summary>The variables of one run (RFC 5229). The variable with the empty name holds the message's flags (RFC 5232 3).</summary>
internal sealed partial class SieveVariables(bool isRequired, SieveMatcher matcher)
{
    // The maximum length of a variable's value in characters. RFC 5229 6 requires at least 4,000, and says that longer values are truncated.
    private const int MaxValue = 4_096;

    // A run has a limited budget of steps (see SieveMatcher). Each character of an expanded variable costs this many steps. So one run can expand about 12 MB
    // of text at most.
    private const int StepsOfACharacter = 16;

    private readonly Dictionary<string, string> _values = new(StringComparer.OrdinalIgnoreCase);

    public string this[string name]
    {
        get => _values.GetValueOrDefault(name, "");
        set => _values[name] = Cut(value);
    }

    public string Expand(SieveNode node, SieveWord word) => Expand(node, word.Text);

    public List<string> ExpandAll(SieveNode node, SieveWord? word) => [.. (word?.Texts ?? []).Select(text => Expand(node, text))];

    public static List<string> SplitFlags(IEnumerable<string> lists) =>
        [.. lists.SelectMany(list => list.Split(' ', StringSplitOptions.RemoveEmptyEntries)).Distinct(StringComparer.OrdinalIgnoreCase)];

    /// <summary>Runs the command <c>set</c>. The order of the modifiers is that of RFC 5229 4.1.</summary>
    public void Set(SieveNode command)
    {
        var value = ChangeCase(Expand(command, command.Arguments[1]), command.Tag("case"));
        value = value.Length == 0 ? value : ChangeCase(value[..1], command.Tag("first")) + value[1..];
        value = command.Tag("quote") is null ? value : Wildcard().Replace(value, @"\$0");
        this[command.Arguments[0].Text] = command.Tag("length") is null ? value : value.EnumerateRunes().Count().ToString(CultureInfo.InvariantCulture);
    }

    private static string Cut(string value) => value.Length <= MaxValue ? value : value[..(char.IsLowSurrogate(value[MaxValue]) ? MaxValue - 1 : MaxValue)];

    private static string ChangeCase(string text, string? tag) =>
        tag is null ? text : tag is ":lower" or ":lowerfirst" ? text.ToLowerInvariant() : text.ToUpperInvariant();

    [GeneratedRegex(@"\$\{([A-Za-z_][A-Za-z0-9_]*|[0-9]+)\}")]
    private static partial Regex Reference();

    [GeneratedRegex(@"[*?\\]")]
    private static partial Regex Wildcard();

    private string Expand(SieveNode node, string text) => !isRequired ? text : Reference().Replace(text, reference =>
    {
        var name = reference.Groups[1].Value;
        var value = int.TryParse(name, CultureInfo.InvariantCulture, out var index) ? Cut(matcher.Groups.ElementAtOrDefault(index) ?? "") : this[name];
        matcher.Spend(node, value.Length * StepsOfACharacter);
        return value;
    });
}
