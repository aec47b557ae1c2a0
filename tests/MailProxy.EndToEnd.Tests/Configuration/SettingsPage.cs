using System.Text;
using System.Text.RegularExpressions;
using MailProxy.Configuration;
using MailProxy.Configuration.Reading;
using MailProxy.Runtime;

namespace MailProxy.EndToEnd.Tests.Configuration;

/// <summary>Writes docs/settings.md: a table for each section.</summary>
internal sealed partial class SettingsPage
{
    private readonly StringBuilder _text = new();

    // For each section type, the path at which the page first describes it. Later sections of that type link there.
    private readonly Dictionary<Type, string> _written = [];

    public static string Write()
    {
        var page = new SettingsPage();
        page.Add($"""
            <!-- Written from the option types in src/. Change their summary comments, then run: {SettingsFilesTests.Command} -->
            # Settings

            Every setting of a node's configuration file. `Section:Name` is the setting `Name` in the section `Section`; in the environment it is
            `MAILPROXY__Section__Name`, on the command line `--set Section:Name=value`.

            Times are written `30s`, `5m`, `1h30m`, `7d` or `00:00:30`. Relative file names are relative to the configuration file.
            A running node applies changes of the file, except for settings with "yes" in the column "Restart".

            """);
        page.AddNode(typeof(ProxyConfig), "Proxy");
        page.AddNode(typeof(StoreConfig), "Store");
        return page._text.ToString();
    }

    private void Add(string text) => _text.Append(text);

    private void AddNode(Type config, string title)
    {
        Add($"\n## {title}\n");
        AddSettings(config, "", needsRestart: false);
    }

    private void AddSettings(Type section, string prefix, bool needsRestart)
    {
        Setting[] settings = [.. Setting.Of(section, needsRestart)];
        Setting[] values = [.. settings.Where(setting => SectionOf(setting) is null)];
        if (values.Length > 0)
        {
            _text.Append("\n| Name | Type | Default | Restart | What it does |\n|---|---|---|---|---|\n");
            foreach (var setting in values)
            {
                var restart = setting.NeedsRestart ? "yes" : "";
                Add($"| `{setting.Name}` | {TypeOf(setting)} | {DefaultOf(setting)} | {restart} | {Escape(setting.Description)} |\n");
            }
        }

        foreach (var setting in settings.Except(values))
        {
            var (type, path) = (SectionOf(setting)!, prefix + setting.Name);
            Add($"\n### {path}\n\n{Escape(setting.Description)}\n");
            if (!_written.TryAdd(type, path))
            {
                var anchor = _written[type].Replace(":", "", StringComparison.Ordinal).ToLowerInvariant();
                Add($"\nIt has the settings of [{_written[type]}](#{anchor}).\n");
                continue;
            }

            if (setting.Type != type)
            {
                _text.Append("\nA list. Each entry has these settings:\n");
            }

            AddSettings(type, path + ":", setting.NeedsRestart);
        }
    }

    // For a list, returns the section type of its entries.
    private static Type? SectionOf(Setting setting)
    {
        var type = SettingNames.ElementType(setting.Type) ?? setting.Type;
        return SettingNames.IsSection(type) ? type : null;
    }

    private static string TypeOf(Setting setting)
    {
        var limits = setting.Range is null ? "" : " " + SettingRanges.Describe(setting.Range);
        var words = string.Join(", ", setting.Words.Select(word => $"`{word}`"));
        return SettingNames.KeyType(setting.Type) is { } key
            ? $"for each of {string.Join(", ", Setting.NamesOf(key).Select(name => $"`{name}`"))}: number{limits}"
            : SettingNames.ElementType(setting.Type) is not null ? words.Length > 0 ? $"list of {words}" : "list of texts"
            : words.Length > 0 ? words
            : setting.Type == typeof(bool) ? "`true`, `false`"
            : setting.Type == typeof(TimeSpan) ? "time" + limits
            : setting.Type == typeof(string) ? "text" : "number" + limits;
    }

    private static string DefaultOf(Setting setting) => setting.IsRequired ? "required" : setting.Default switch
    {
        null or "" => "",
        bool or Enum => $"`{setting.Default.ToString()!.ToLowerInvariant()}`",
        _ => $"`{SettingRanges.Text(setting.Default)}`",
    };

    private static string Escape(string text) => Page().Replace(
        text.Replace("|", "\\|", StringComparison.Ordinal)
            .Replace("<", "\\<", StringComparison.Ordinal)
            .Replace("*", "\\*", StringComparison.Ordinal),
        "[$1]($1)");

    [GeneratedRegex(@"docs/([\w.-]+\.md)")]
    private static partial Regex Page();
}
