using MailProxy.Store.Engine.Transfer;

namespace MailProxy.Store.Hosting.Commands;

/// <summary><c>mailproxy store restore FILE</c>. See docs/store-care.md.</summary>
internal static class StoreRestoreCommand
{
    public static Command Create()
    {
        var file = new Argument<string>("FILE") { Description = "A backup, or - for standard input." };
        var user = new Option<string?>("--user") { Description = "Only this user's mail." };
        var ignoreRoutes = new Option<bool>("--ignore-routes") { Description = "Do not ask who has moved since the backup: serve all its users here." };
        return StoreDataCommand.With(
            new Command("restore", "Add the mail of a backup that the store lacks. Nothing is deleted.") { file, user, ignoreRoutes },
            async (parsed, config, counts, logger, stop) =>
            {
                await using var input = OpenInput(parsed.GetRequiredValue(file));
                await using var desk = await StoreDataCommand.OpenDeskAsync(config, addsMail: true, logger, stop);
                var whereabouts = parsed.GetValue(ignoreRoutes) ? null : await WhereaboutsReader.ReadAsync(config, logger, stop);
                var stopped = (desk as MailDesk)?.Identity;
                var wasEmpty = stopped is { HasMail: false } && stopped.Read() is null;
                var (wanted, current) = (parsed.GetValue(user), "");
                MailboxItem? last = null;
                await desk.ImportAsync(MailTar.ReadAsync(input, null, Array.MaxLength, stop).Where(IsWanted).Select(Mark), counts, stop);
                if (last is null && wanted is not null)
                {
                    throw new IOException($"The backup has no mail of {wanted}.");
                }

                // Only now, so that the store does not start after an interrupted restore.
                var isWhole = wanted is null && last is not null;
                var isOwn = isWhole && stopped is not null && await stopped.InheritAsync(config.Node.Name, last!.Origin, stop);
                if (wasEmpty && !isOwn)
                {
                    logger.LogWarning(
                        "This was not a whole backup of {Name}. If Consul knows that store, it starts only after mailproxy store adopt.", config.Node.Name);
                }

                if (whereabouts?.Doubts is { } doubts)
                {
                    logger.LogWarning("{Doubts}", doubts);
                }

                return StoreDataCommand.DescribeAdded("Restored", counts) + DescribeOldCopies(counts);

                bool IsWanted(MailItem item)
                {
                    current = item.OwnerOr(current);
                    return wanted is null || item is ProblemItem || wanted.Equals(current, StringComparison.OrdinalIgnoreCase);
                }

                MailItem Mark(MailItem item)
                {
                    if (item is not MailboxItem mailbox)
                    {
                        return item;
                    }

                    var departure = mailbox.User == last?.User ? last.Departure : whereabouts?.Judge(mailbox.User, mailbox.Origin?.Store);
                    return last = mailbox with { Departure = departure };
                }
            });
    }

    public static Stream OpenInput(string path) => path == "-" ? new BufferedStream(Console.OpenStandardInput(), 64 * 1024) : File.OpenRead(path);

    private static string DescribeOldCopies(TransferCounts counts) => counts.OldCopies == 0 ? "" : string.Create(
        CultureInfo.InvariantCulture,
        $"\nUsers who live at another store now: {counts.OldCopies:N0}. Their mail is an old copy here, and the store refers them there.");
}
