using System.Globalization;
using System.Text.RegularExpressions;

namespace MailProxy.Nodes.Configuration.Reading;

/// <summary>
/// Decides which values an error or warning may repeat: a file's name, and one plain word, unless the setting is for a secret or an address. Any other text
/// may have a password anywhere, so no part of it is shown.
/// </summary>
public static partial class QuotedValues
{
    private const string Hidden = SettingSecrets.Hidden;

    /// <summary>Returns an error or warning without the values that it must not repeat.</summary>
    /// <param name="settings">All values of the configuration, by their paths.</param>
    /// <param name="folder">The folder against which file names are resolved.</param>
    public static string Hide(string sentence, IEnumerable<KeyValuePair<string, string?>> settings, string folder)
    {
        // A sentence begins with the setting or section that it is about, or with the variable of Consul that stands in for a setting.
        var subject = SettingOrigins.PathOf(sentence);
        foreach (var variable in ConsulVariable().Matches(subject).Select(match => match.Value))
        {
            sentence = HideValue(sentence, variable, Environment.GetEnvironmentVariable(variable) ?? "", Environment.CurrentDirectory);
        }

        foreach (var (path, value) in settings.OrderByDescending(setting => setting.Value?.Length))
        {
            // With --set, a value gets into the name if its own "=" is the first.
            var steps = path.Split(':');
            foreach (var step in steps.Where(step => !IsPlain(step) && step.Any(char.IsLetterOrDigit)))
            {
                sentence = sentence.Replace(step, Hidden, StringComparison.Ordinal);
            }

            // The entries of a list have numbers as names.
            var name = steps.LastOrDefault(step => !step.All(char.IsAsciiDigit)) ?? "";
            if (SettingNames.IsAtOrBelow(path, subject.Split(' ')[0]))
            {
                sentence = HideValue(sentence, name, value ?? "", folder);
            }
            else if (value is not null && !IsPlain(value) && !NamesFile(name))
            {
                sentence = sentence.Replace($"'{value}'", $"'{Hidden}'", StringComparison.Ordinal);
            }
        }

        return sentence;
    }

    private static bool IsPlain(string value) => PlainWord().IsMatch(value) || TimeSpan.TryParse(value, CultureInfo.InvariantCulture, out _);

    private static bool NamesFile(string name) => ConfigPaths.NamesFile(name, StringComparison.OrdinalIgnoreCase);

    private static string HideValue(string sentence, string name, string value, string folder)
    {
        var isPrivate = PrivateSetting().IsMatch(name);
        if (value.Length == 0 || !NamesFile(name))
        {
            return isPrivate || !IsPlain(value) ? HideQuoted(sentence, value) : sentence;
        }

        var file = Path.GetFullPath(value, folder);

        // A secret in place of its file's name has no ending such as ".key".
        var isName = IsPlain(value.Replace('/', '_')) && (!isPrivate || FileEnding().IsMatch(value));
        if (isName || Path.Exists(file))
        {
            return sentence;
        }

        var existing = file;
        while (!Path.Exists(existing) && Path.GetDirectoryName(existing) is { } parent)
        {
            existing = parent;
        }

        return HideQuoted(sentence.Replace(file, Path.Join(existing, Hidden), StringComparison.Ordinal), value);
    }

    // Libraries quote parts of a value, also in small letters. The value may have quotation marks itself, so the longest part counts.
    private static string HideQuoted(string sentence, string value)
    {
        var quotes = Enumerable.Range(0, sentence.Length).Where(at => sentence[at] == '\'').ToList();
        foreach (var open in quotes.Where(at => at == 0 || !char.IsLetterOrDigit(sentence[at - 1])))
        {
            var close = quotes.FindLast(at => at > open + 1 && value.Contains(sentence[(open + 1)..at], StringComparison.OrdinalIgnoreCase));
            if (close > 0 && !File.Exists(sentence[(open + 1)..close]))
            {
                return sentence[..(open + 1)] + Hidden + "'" + HideQuoted(sentence[(close + 1)..], value);
            }
        }

        return sentence;
    }

    [GeneratedRegex(@"\.[a-z]+\z")]
    private static partial Regex FileEnding();

    [GeneratedRegex("CONSUL_[A-Z_]+")]
    private static partial Regex ConsulVariable();

    [GeneratedRegex(@"\A[\w.-]*\z")]
    private static partial Regex PlainWord();

    [GeneratedRegex(
        "Password|Token|Secret|Key|(Auth|ConnectionString|Headers|Address|Addr|Urls?|Servers?|Smarthost|Collector|Issuer)$", RegexOptions.IgnoreCase)]
    private static partial Regex PrivateSetting();
}
