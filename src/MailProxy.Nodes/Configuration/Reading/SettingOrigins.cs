using System.Collections;
using Microsoft.Extensions.Configuration;

namespace MailProxy.Nodes.Configuration.Reading;

/// <summary>Finds where a setting was written: in a line of the file, in the environment or on the command line.</summary>
/// <param name="overrides">The values of the option <c>--set</c>. The keys are the paths of the settings.</param>
/// <param name="settings">The values from all three places.</param>
public sealed class SettingOrigins(ConfigFile file, IReadOnlyDictionary<string, string?> overrides, IConfiguration settings)
{
    private readonly List<string> _environment = [.. Environment.GetEnvironmentVariables().Cast<DictionaryEntry>().Select(entry => (string)entry.Key)
        .Where(name => name.StartsWith(ConfigurationLoader.EnvironmentPrefix, StringComparison.OrdinalIgnoreCase))];

    /// <summary>
    /// Extends each error or warning to say where its setting was written: in a line of the file, in the environment or on the command line. Sorts the errors
    /// and warnings by line, and hides the secrets in them.
    /// </summary>
    public IReadOnlyList<string> Place(IEnumerable<string> sentences) =>
        [.. sentences.Select(sentence => (Sentence: sentence, Line: LineOf(PathOf(sentence)))).OrderBy(entry => entry.Line)
            .Select(entry => Prefix(PathOf(entry.Sentence), entry.Line) + QuotedValues.Hide(entry.Sentence, settings.AsEnumerable(), file.Folder))];

    /// <summary>Returns the setting at the beginning of an error or warning, such as <c>Listeners:0:Port</c>.</summary>
    public static string PathOf(string sentence) => sentence.Split(": ", 2)[0];

    // An error message about another file begins with that file's path instead of a setting. Such an error has no line in the configuration file.
    private int LineOf(string path) => path.Contains('/', StringComparison.Ordinal) || path.Contains('\\', StringComparison.Ordinal) ? 0 : file.LineOf(path);

    private string Prefix(string path, int line)
    {
        if (overrides.Keys.Any(name => SettingNames.IsAtOrBelow(path, name)))
        {
            return "--set ";
        }

        var variable = _environment.Find(
            name => SettingNames.IsAtOrBelow(path, name[ConfigurationLoader.EnvironmentPrefix.Length..].Replace("__", ":", StringComparison.Ordinal)));
        return variable is not null ? $"{variable}, " : line > 0 ? $"line {line}, " : "";
    }
}
