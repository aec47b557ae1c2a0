using MailProxy.Store.Engine.Transfer;

namespace MailProxy.Commands;

/// <summary><c>mailproxy store backup FILE</c> and <c>mailproxy store restore FILE</c>. See docs/store-care.md.</summary>
internal static class StoreBackupCommand
{
    public static Command CreateBackup()
    {
        var file = new Argument<string>("FILE") { Description = "The tar file, or - for standard output. An old file is replaced at the end." };
        var user = new Option<string?>("--user") { Description = "Only this user's mail." };
        return StoreDataCommand.With(
            new Command("backup", "Write the users' mail to a file, while the store runs or is stopped.") { file, user },
            async (parsed, config, counts, logger, stop) =>
            {
                await using var desk = await StoreDataCommand.OpenDeskAsync(config, addsMail: false, logger, stop);
                var (items, path) = (desk.ReadAsync(new(MailRequestKind.Backup, parsed.GetValue(user)), stop), parsed.GetRequiredValue(file));
                if (path == "-")
                {
                    await using var output = new BufferedStream(Console.OpenStandardOutput(), 64 * 1024);
                    await MailTar.WriteAsync(items, output, counts, stop);
                    return null;
                }

                await WriteFileAsync(items, path, counts, stop);
                return $"{path} has {StoreDataCommand.Describe(counts)}.";
            });
    }

    public static Command CreateRestore()
    {
        var file = new Argument<string>("FILE") { Description = "A backup, or - for standard input." };
        var user = new Option<string?>("--user") { Description = "Only this user's mail." };
        return StoreDataCommand.With(
            new Command("restore", "Add the mail of a backup that the store lacks. Nothing is deleted.") { file, user },
            async (parsed, config, counts, logger, stop) =>
            {
                var path = parsed.GetRequiredValue(file);
                await using var input = path == "-" ? new BufferedStream(Console.OpenStandardInput(), 64 * 1024) : (Stream)File.OpenRead(path);
                await using var desk = await StoreDataCommand.OpenDeskAsync(config, addsMail: true, logger, stop);
                var (wanted, current) = (parsed.GetValue(user), "");
                await desk.ImportAsync(MailTar.ReadAsync(input, null, Array.MaxLength, stop).Where(IsWanted), counts, stop);
                return counts.Mailboxes > 0 || wanted is null
                    ? StoreDataCommand.DescribeAdded("Restored", counts) : throw new IOException($"The backup has no mail of {wanted}.");

                bool IsWanted(MailItem item)
                {
                    current = item is MailboxItem mailbox ? mailbox.User : current;
                    return wanted is null || wanted.Equals(current, StringComparison.OrdinalIgnoreCase);
                }
            });
    }

    // The backup gets its final file name only when it is complete and safely on disk. So a failed backup does not replace a good one.
    private static async Task WriteFileAsync(IAsyncEnumerable<MailItem> items, string path, TransferCounts counts, CancellationToken stop)
    {
        if (System.IO.Directory.Exists(path) || Path.GetFullPath(path).StartsWith("/dev/", StringComparison.Ordinal))
        {
            throw new IOException($"{path} is not a plain file. Name a file, or - for standard output.");
        }

        var draft = path + ".incomplete";
        File.Delete(draft);
        try
        {
            await using (var output = StoreDataCommand.CreatePrivate(draft))
            {
                await MailTar.WriteAsync(items, output, counts, stop);
                output.Flush(flushToDisk: true);
            }

            File.Move(draft, path, overwrite: true);
        }
        finally
        {
            File.Delete(draft);
        }
    }
}
