using System.Security.Cryptography;
using System.Text;
using MailProxy.Store.Engine.Repair;
using MailProxy.Store.Engine.Transfer;

namespace MailProxy.Store.Hosting.Commands;

/// <summary><c>mailproxy store backup FILE</c>. See docs/store-care.md.</summary>
internal static class StoreBackupCommand
{
    public static Command Create()
    {
        var file = new Argument<string>("FILE") { Description = "The tar file, or - for standard output. An old file is replaced at the end." };
        var user = new Option<string?>("--user") { Description = "Only this user's mail." };
        return StoreDataCommand.With(
            new Command("backup", "Write the users' mail to a file, while the store runs or is stopped.") { file, user },
            async (parsed, config, counts, logger, stop) =>
            {
                await using var desk = await StoreDataCommand.OpenDeskAsync(config, addsMail: false, logger, stop);
                var items = desk.ReadAsync(new(MailRequestKind.Backup, parsed.GetValue(user)), stop).Where(item => !counts.TryNote(item));
                var path = parsed.GetRequiredValue(file);
                if (path == "-")
                {
                    await using var output = new BufferedStream(Console.OpenStandardOutput(), 64 * 1024);
                    await MailTar.WriteAsync(items, output, counts, stop);
                    return null;
                }

                await WriteFileAsync(items, path, FolderRepair.LastRebuild(config.Store.Data), counts, stop);
                return $"{path} has {StoreDataCommand.Describe(counts)}.";
            });
    }

    // The old backup may have the last good copies of the damaged messages. Its new name depends on which these are, so that each night does not add a file.
    private static void KeepOldBackup(string path, TransferCounts counts)
    {
        var damaged = string.Join('\n', counts.Damaged.Select(message => message with { Problem = "" }));
        var kept = $"{path}.before-damage-{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(damaged)), 0, 4)}";
        if (File.Exists(path) && !File.Exists(kept))
        {
            File.Move(path, kept);
        }

        if (File.Exists(kept))
        {
            counts.Problems.Add($"An earlier backup is kept as {kept}. To put the damaged messages back from it, run mailproxy store repair {kept}");
        }
    }

    private static string NameToKeep(string path)
    {
        var name = string.Create(CultureInfo.InvariantCulture, $"{path}.kept-{File.GetLastWriteTimeUtc(path):yyyyMMdd-HHmmss}");
        return Enumerable.Range(1, int.MaxValue).Select(number => number == 1 ? name : $"{name}-{number}").First(free => !Path.Exists(free));
    }

    // The backup gets its final file name only when it is complete and safely on disk. So a failed backup does not replace a good one.
    private static async Task WriteFileAsync(IAsyncEnumerable<MailItem> items, string path, DateTime? rebuilt, TransferCounts counts, CancellationToken stop)
    {
        if (System.IO.Directory.Exists(path) || Path.GetFullPath(path).StartsWith("/dev/", StringComparison.Ordinal))
        {
            throw new IOException($"{path} is not a plain file. Name a file, or - for standard output.");
        }

        var draft = path + ".incomplete";
        File.Delete(draft);
        var (earlier, hasItsUser) = (await BackupSummary.ReadAsync(path, stop), false);
        try
        {
            await using (var output = StoreDataCommand.CreatePrivate(draft))
            {
                await MailTar.WriteAsync(items.Select(Watch), output, counts, stop);
                output.Flush(flushToDisk: true);
            }

            if (counts.Damaged.Count > 0)
            {
                KeepOldBackup(path, counts);
            }

            if (File.Exists(path) && File.GetLastWriteTimeUtc(path) < rebuilt)
            {
                var kept = $"{path}.before-repair-{rebuilt:yyyyMMdd-HHmmss}";
                File.Move(path, kept);
                await Console.Error.WriteLineAsync($"The earlier backup may have what the last repair could not save. It is kept as {kept}.");
            }

            if (File.Exists(path) && earlier.ReasonToKeep(await BackupSummary.ReadAsync(draft, stop), hasItsUser) is { } reason)
            {
                var kept = NameToKeep(path);
                File.Move(path, kept);
                await Console.Error.WriteLineAsync($"The earlier backup {reason}. It is kept as {kept}.");
            }

            File.Move(draft, path, overwrite: true);
        }
        finally
        {
            File.Delete(draft);
        }

        MailItem Watch(MailItem item)
        {
            hasItsUser |= item is MailboxItem mailbox && mailbox.User == earlier.First?.User;
            return item;
        }
    }
}
