using System.Diagnostics;
using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MailProxy.Testing;
using Xunit;
using static MailProxy.Store.Tests.Engine.TestStore;

namespace MailProxy.Store.Tests.Engine;

[Trait(Tier.Name, Tier.Long)]
public sealed partial class LaboratoryTests
{
    private const string Strace = "/usr/bin/strace";

    [Fact]
    public async Task Strace_sees_what_the_counters_say()
    {
        Assert.SkipUnless(Programs.Has(Strace), "strace is not installed");
        using var folder = new TempDirectory();
        var data = folder.File("data");
        using var process = Process.Start(new ProcessStartInfo(
            Strace,
            [
                "--follow-forks", "--seccomp-bpf", "--decode-fds=path", "--string-limit=0", "--quiet=all", "--output", folder.File("trace"),
                "--trace=/^(open|link|rename|unlink|mkdir),fsync,fdatasync,syncfs,ftruncate,read,pread64,write,pwrite64,pwritev,preadv,sendfile,copy_file_range",
                "--status=successful,failed", Path.Combine(AppContext.BaseDirectory, "MailProxy.Laboratory"), "formats", data, "3",
            ])
        { RedirectStandardOutput = true })!;
        var results = (await process.StandardOutput.ReadToEndAsync(Stop)).Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Select(line => JsonNode.Parse(line)!).ToList();
        await process.WaitForExitAsync(Stop);
        var traces = (await File.ReadAllTextAsync(folder.File("trace"), Stop)).Split("counting-begins").Skip(1).Select(text => text.Split("counting-ends")[0])
            .ToList();

        // Seven formats times six operations give 42 results.
        Assert.Equal((0, 42, 42), (process.ExitCode, results.Count, traces.Count));
        foreach ((var result, var trace) in results.Zip(traces))
        {
            var counted = result["counts"]!.AsObject().Where(pair => (long)pair.Value! > 0 && pair.Key != "IndexOctets")
                .Select(pair => $"{pair.Key} {pair.Value}");
            var synced = FolderSyncPattern().Matches(trace).Select(call => call.Groups[1].Value).ToHashSet();
            var seen = CallPattern().Matches(trace).Where(call => call.Value.Contains(data, StringComparison.Ordinal)).Select(call => CountOf(call, synced))
                .OfType<(string Name, long Count)>()
                .GroupBy(call => call.Name).Where(calls => calls.Any(call => call.Count > 0)).Select(calls => $"{calls.Key} {calls.Sum(call => call.Count)}");
            Assert.Equal(
                $"{result["format"]}, {result["operation"]}: {string.Join(", ", counted.Order())}",
                    $"{result["format"]}, {result["operation"]}: {string.Join(", ", seen.Order())}");
        }
    }

    // RocksDB's system calls are not counted, except for the syncs of its log.
    private static (string, long)? CountOf(Match call, HashSet<string> synced)
    {
        var (name, arguments, result) =
            (call.Groups["name"].Value, call.Groups["arguments"].Value, long.Parse(call.Groups["result"].Value, CultureInfo.InvariantCulture));
        if (arguments.Contains("/db", StringComparison.Ordinal))
        {
            return name == "fdatasync" && arguments.EndsWith(".log>", StringComparison.Ordinal) ? ("IndexSyncs", 1) : null;
        }

        return name switch
        {
            "openat" when Has("O_CREAT") => ("Created", 1),
            "openat" when Has("O_DIRECTORY") => ("FoldersRead", 1),

            // Do not count folders that are opened only to be synced. The trace shows the path after each descriptor.
            "openat" => synced.Contains(call.Groups["opened"].Value) ? null : ("Opened", 1),
            "link" or "linkat" => ("Linked", 1),
            "rename" or "renameat" or "renameat2" => ("Renamed", 1),
            "unlink" or "unlinkat" => ("Removed", 1),
            "ftruncate" => ("Truncated", 1),
            "mkdir" or "mkdirat" => ("FoldersMade", 1),
            "fdatasync" => ("FileSyncs", 1),
            "fsync" => ("FolderSyncs", 1),
            "syncfs" => ("FileSystemSyncs", 1),
            "read" or "pread64" or "preadv" => ("OctetsRead", result),
            "write" or "pwrite64" or "pwritev" or "sendfile" or "copy_file_range" => ("OctetsWritten", result),
            _ => null,
        };

        bool Has(string flag) => arguments.Contains(flag, StringComparison.Ordinal);
    }

    [GeneratedRegex(@"^\d+ +(?<name>\w+)\((?<arguments>.*)\) += (?<result>\d+)(<(?<opened>.*)>)?", RegexOptions.Multiline)]
    private static partial Regex CallPattern();

    [GeneratedRegex(@"(?:fsync|syncfs)\(\d+<(.*)>\)")]
    private static partial Regex FolderSyncPattern();
}
