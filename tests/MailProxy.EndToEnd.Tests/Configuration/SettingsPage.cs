using System.Text;
using System.Text.RegularExpressions;
using MailProxy.Configuration;
using MailProxy.Nodes.Configuration.Reading;
using MailProxy.Runtime;
using MailProxy.Store.Hosting;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Configuration;

/// <summary>Writes docs/settings.md, and the pages that have a table for each section.</summary>
internal sealed partial class SettingsPage
{
    private const string Notice = $"<!-- Written from the option types in src/. Change their summary comments, then run: {SettingsFilesTests.Command} -->\n";
    private const string TableHead = "\n| Name | Type | Default | Restart | What it does |\n|---|---|---|---|---|\n";
    private const string StorePage = "settings-store.md";
    private const string ExpertsPage = "settings-experts.md";

    private static readonly (string File, string Subject, string[] Sections)[] ProxyPages =
    [
        ("settings-node.md", "node, listeners and TLS", ["Node", "Listeners", "Tls", "Acme"]),
        ("settings-directory.md", "authentication and directory", ["Authentication", "Directory", "Homes", "Shared"]),
        ("settings-routing.md", "routing, Consul and stores", ["Routing", "Consul", "Stores"]),
        ("settings-mail.md", "relays, submission and milters", ["Relay", "Submission", "Milter"]),
        ("settings-limits.md", "limits and timeouts", ["Limits", "Drain"]),
        ("settings-http.md", "HTTP and admin API", ["Http", "Admin"]),
        ("settings-monitoring.md", "monitoring and logs", ["Watch", "Telemetry", "AccessLog", "History", "Log"]),
    ];

    private static readonly string[] FirstNeeded =
    [
        "Node:Name", "Node:HostName", "Listeners:Protocol", "Listeners:Port", "Listeners:Tls", "Listeners:ProxyHeader", "Listeners:TrustedPeers",
        "Tls:Certificate", "Tls:Key", "Directory:Provider", "Routing:Mode", "Consul:Address", "Consul:TokenFile", "Stores:Login", "Stores:MasterUser",
        "Stores:MasterPasswordFile", "Stores:Tls:Authorities", "Submission:Mode", "Limits:MessageSize", "Log:Level",
    ];

    // Whole sections, or the ends of settings' paths.
    private static readonly string[] Tuning =
    [
        "Stores:Health", "Waiting", "Entries", "ShortestPause", "LongestPause", "Ldap:IdleLimit", "Limits:HalfClose", "Limits:RelayStall", "Limits:RelayPace",
        "Relay:SenderPatience", "Watch:FaultPercent", "Watch:LeastFaults", "Watch:RefusedUsersPercent", "Consul:RequestTimeout", "Store:SyncThreads",
        "Store:MaxIdleUsers", "Moves:PullConnections",
    ];

    private readonly Dictionary<string, StringBuilder> _pages = [];
    private readonly Dictionary<string, Setting> _settings = [];

    // For each section type, the link to the place that describes it. Later sections of that type link there.
    private readonly Dictionary<Type, string> _written = [];
    private string _file = "";

    /// <summary>Returns the texts by the names of their files.</summary>
    public static Dictionary<string, string> Write()
    {
        var writer = new SettingsPage();
        writer.BeginPage(ExpertsPage, "Settings for experts");
        writer.Add("\nThese settings only tune. Change one only if a measurement or a message of MailProxy leads you to it.\n");
        Setting[] ofProxy = [.. Setting.Of(typeof(ProxyConfig), needsRestart: false)];
        foreach (var (file, subject, sections) in ProxyPages)
        {
            writer.BeginPage(file, $"Settings: {subject}");

            // The first page also has the settings that are in no section.
            var loose = ofProxy.Where(setting => SectionOf(setting) is null && file == ProxyPages[0].File);
            writer.AddSettings([.. loose, .. ofProxy.Where(setting => sections.Contains(setting.Name))], "");
        }

        var allSections = ofProxy.Where(setting => SectionOf(setting) is not null).Select(setting => setting.Name);
        Assert.Equivalent(allSections, ProxyPages.SelectMany(page => page.Sections), strict: true);
        writer.BeginPage(StorePage, "Settings: the reference store");
        writer.AddSettings([.. Setting.Of(typeof(StoreConfig), needsRestart: false)], "");
        writer.AddOverview();
        Assert.All(Tuning, name => Assert.Contains(writer._settings.Keys, path => IsAmong(path, name)));
        return writer._pages.ToDictionary(page => page.Key, page => page.Value.ToString());
    }

    private void Add(string text) => _pages[_file].Append(text);

    private void BeginPage(string file, string title)
    {
        _file = file;
        _pages[file] = new($"{Notice}# {title}\n\n[Settings](settings.md) explains the notation, and has the settings that most sites need first.\n");
    }

    private void AddOverview()
    {
        _file = "settings.md";
        _pages[_file] = new(Notice);
        Add("""
            # Settings

            `Section:Name` is the setting `Name` in the section `Section` of a node's configuration file; in the environment it is
            `MAILPROXY__Section__Name`, on the command line `--set Section:Name=value`. `mailproxy settings` prints those that differ from the defaults.

            Times are written `30s`, `5m`, `1h30m`, `7d` or `00:00:30`. Relative file names are relative to the configuration file.
            A running node applies changes of the file, except for settings with "yes" in the column "Restart".

            ## All sections

            | page | sections |
            |---|---|

            """);
        foreach (var (file, subject, sections) in ProxyPages)
        {
            Add($"| [{subject}]({file}) | {string.Join(", ", sections.Select(name => $"[`{name}`]({file}#{AnchorOf(name)})"))} |\n");
        }

        Add($"| [the reference store]({StorePage}) | all sections of a store's file |\n");
        Add($"| [for experts]({ExpertsPage}) | mere tuning, from all sections |\n");
        Add($"\n## What most sites set first\n{TableHead}");
        foreach (var path in FirstNeeded)
        {
            AddRow(path, _settings[path]);
        }
    }

    private void AddRow(string name, Setting setting) =>
        Add($"| `{name}` | {TypeOf(setting)} | {DefaultOf(setting)} | {(setting.NeedsRestart ? "yes" : "")} | {Escape(setting.Description)} |\n");

    private void AddSettings(Setting[] settings, string prefix)
    {
        Setting[] values = [.. settings.Where(setting => SectionOf(setting) is null)];
        Array.ForEach(values, setting => _settings.TryAdd(prefix + setting.Name, setting));
        Setting[] tuning = [.. values.Where(setting => Array.Exists(Tuning, name => IsAmong(prefix + setting.Name, name)))];
        AddTable([.. values.Except(tuning)]);
        if (tuning.Length > 0)
        {
            var (section, page) = (prefix.TrimEnd(':'), _file);
            Add($"\n[For experts]({ExpertsPage}#{AnchorOf(section)}): {string.Join(", ", tuning.Select(setting => $"`{setting.Name}`"))}.\n");
            _file = ExpertsPage;
            Add($"\n## {section}\n");
            AddTable(tuning);
            _file = page;
        }

        foreach (var setting in settings.Except(values))
        {
            var (type, path) = (SectionOf(setting)!, prefix + setting.Name);
            Add($"\n{(prefix.Length == 0 ? "##" : "###")} {path}\n\n{Escape(setting.Description)}\n");
            if (!_written.TryAdd(type, $"[{path}]({_file}#{AnchorOf(path)})"))
            {
                Add($"\nIt has the settings of {_written[type]}.\n");
                continue;
            }

            if (setting.Type != type)
            {
                Add("\nA list. Each entry has these settings:\n");
            }

            AddSettings([.. Setting.Of(type, setting.NeedsRestart)], path + ":");
        }
    }

    private void AddTable(Setting[] settings)
    {
        if (settings.Length > 0)
        {
            Add(TableHead);
            Array.ForEach(settings, setting => AddRow(setting.Name, setting));
        }
    }

    private static bool IsAmong(string path, string name) => $":{path}:".Contains($":{name}:", StringComparison.Ordinal);

    private static string AnchorOf(string path) => path.Replace(":", "", StringComparison.Ordinal).ToLowerInvariant();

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
