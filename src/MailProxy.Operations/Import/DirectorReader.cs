using System.Text.RegularExpressions;
using MailProxy.Directory.Lists;

namespace MailProxy.Operations.Import;

// doveadm director dump:    "doveadm director add" [ "-a" socket ] host [ "@" tag ] vhosts       "doveadm director remove" [ "-a" socket ] host
// doveadm director status:  host [ tag ] vhosts ( "up" / "down" ) ( "-" / date time ) users      below a line of headings
// doveconf -n:              key "=" value, and blocks in braces

/// <summary>
/// Reads the mail servers of a Dovecot 2.3 Director, with their weights and tags, from the output of Dovecot's commands. One file may contain the output of
/// several commands.
/// </summary>
public static partial class DirectorReader
{
    public static DirectorFile Read(ReadOnlySpan<byte> octets)
    {
        if (ImportText.LacksMark(octets))
        {
            return new DirectorFile([], [], ImportedFile.WithoutMark.Errors);
        }

        var (servers, removed) = (new Dictionary<string, ImportedServer>(StringComparer.Ordinal), new Dictionary<string, int>(StringComparer.Ordinal));
        var (settings, notes, errors) = (new DoveconfSettings(), new LineNotes(), new List<string>());
        var (hasDump, hasStatus) = (false, false);
        foreach (var (number, line) in ImportText.Lines(octets))
        {
            var text = line.Trim();
            var isOtherSetting = text.Contains('=', StringComparison.Ordinal) && !text.StartsWith("director_", StringComparison.Ordinal);
            if (!SecretFile.IsText(text) && !isOtherSetting)
            {
                errors.Add($"line {number.ToString(CultureInfo.InvariantCulture)}: is not UTF-8; convert the file by iconv");
            }
            else if (Dumped().Match(text) is { Success: true } dumped)
            {
                hasDump = true;
                var host = dumped.Groups["host"].Value;
                if (dumped.Groups["vhosts"] is { Success: true, Value: var vhosts })
                {
                    var isDown = servers.GetValueOrDefault(host)?.IsDown ?? false;
                    servers[host] = new ImportedServer(host) { Tag = dumped.Groups["tag"].Value, Weight = WeightOf(vhosts), IsDown = isDown };
                }
                else
                {
                    removed[host] = number;
                }
            }
            else if (Status().Match(text) is { Success: true } status)
            {
                hasStatus = true;
                var host = status.Groups["host"].Value;
                servers[host] = new ImportedServer(host)
                {
                    Tag = status.Groups["tag"].Value,
                    Weight = WeightOf(status.Groups["vhosts"].Value),
                    IsDown = status.Groups["state"].Value == "down",
                };
            }
            else if (!text.StartsWith("mail server ip", StringComparison.Ordinal) && !settings.TryAdd(number, text))
            {
                errors.Add($"line {number.ToString(CultureInfo.InvariantCulture)}: is not from doveadm director dump, doveadm director status or doveconf -n");
            }
        }

        foreach (var (host, line) in removed)
        {
            notes.Add(line, $"{host} was removed while the Director ran, and is left out");
        }

        // The output of "doveadm director dump" or "status" lists the servers actually in use. If the file has such output, the configured servers are ignored.
        var hasState = hasDump || hasStatus;
        if (!hasState)
        {
            foreach (var server in settings.Servers(notes))
            {
                servers[server.Host] = server;
            }
        }

        if (hasDump && !hasStatus)
        {
            notes.Add(1, "the dump does not say which servers are down. Add what doveadm director status prints, or drain them");
        }

        var meta = settings.Meta(notes);
        return new DirectorFile([.. servers.Values.Select(server => server with { Meta = meta })], notes.ToList(), errors);
    }

    // Dovecot allows any number of vhosts. If the number of vhosts does not fit into an int, the weight is the largest int.
    private static int WeightOf(string vhosts) => int.TryParse(vhosts, CultureInfo.InvariantCulture, out var weight) ? weight : int.MaxValue;

    [GeneratedRegex(@"^doveadm director (?:add (?:-a \S+ )?(?<host>[^\s@]+)(?:@(?<tag>\S+))? (?<vhosts>\d+)|remove (?:-a \S+ )?(?<host>\S+))$")]
    private static partial Regex Dumped();

    [GeneratedRegex(@"^(?<host>[0-9A-Fa-f.:]+)\s+(?:(?<tag>\S+)\s+)?(?<vhosts>\d+)\s+(?<state>up|down)\s+(?:-|\d{4}-\d\d-\d\d \d\d:\d\d:\d\d)\s+\d+$")]
    private static partial Regex Status();
}

/// <param name="Notes">One sentence for each Dovecot Director setting that MailProxy lacks. Each sentence gives the line numbers of the setting.</param>
public sealed record DirectorFile(IReadOnlyList<ImportedServer> Servers, IReadOnlyList<string> Notes, IReadOnlyList<string> Errors);
