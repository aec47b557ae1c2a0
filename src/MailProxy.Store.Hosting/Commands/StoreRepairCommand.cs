using MailProxy.Store.Engine.Repair;
using MailProxy.Store.Engine.Transfer;
using MailProxy.Store.Mime;

namespace MailProxy.Store.Hosting.Commands;

/// <summary><c>mailproxy store verify</c> and <c>mailproxy store repair [BACKUP...]</c>. See docs/store-repair.md.</summary>
internal static class StoreRepairCommand
{
    public static Command CreateVerify() => StoreDataCommand.With(
        new Command("verify", "Read all mail, while the store runs or is stopped, and name what is damaged or set aside."),
        async (_, config, counts, logger, stop) =>
        {
            await AskAsync(config, new(MailRequestKind.Verify), counts, logger, stop);
            return $"Read {StoreDataCommand.Describe(counts)}."
                + (counts.Recorded == 0 ? "" : string.Create(CultureInfo.InvariantCulture, $" Recorded the checksums of {counts.Recorded:N0} older messages."))
                + (counts.Damaged.Count + counts.Problems.Count + counts.SetAside.Count == 0 ? " Nothing is damaged." : "")
                + (counts.SetAside.Count == 0 ? "" : "\nTo put back what is set aside, run mailproxy store repair.") + AdviceOnDamage(counts);
        });

    public static Command CreateRepair()
    {
        var backups = new Argument<string[]>("BACKUP")
        {
            Description = "Backups that have good copies of damaged messages, or - for standard input. Mail that users have deleted stays deleted.",
            Arity = ArgumentArity.ZeroOrMore,
        };
        var heir = new Option<string?>("--unclaimed-to") { Description = "Give this user the set-aside messages that name no recipient, in the mailbox Unclaimed." };
        var rolledBack = new Option<bool>("--rolled-back") { Description = "The stopped store's disk or database was put back to an earlier state." };
        var incomplete = new Option<bool>("--accept-incomplete") { Description = "Make a store of a copy that has not got all mail." };
        return StoreDataCommand.With(
            new Command("repair", "Make a damaged store start, and put back what is set aside or damaged. Nothing is deleted.") { backups, heir, rolledBack, incomplete },
            async (parsed, config, counts, logger, stop) =>
            {
                var paths = parsed.GetValue(backups) ?? [];
                _ = Array.Find(paths, path => path != "-" && !File.Exists(path)) is { } missing ? throw new IOException($"{missing} does not exist.") : 0;
                if (!await RepairFolderAsync(config, parsed.GetValue(rolledBack), parsed.GetValue(incomplete), logger, stop) && paths.Length == 0)
                {
                    return "This node's folder can be used. Start the node. Then run this command on the node that serves, to put back what is set aside.";
                }

                List<TransferCounts> steps = [];
                foreach (var path in paths)
                {
                    await using var input = StoreRestoreCommand.OpenInput(path);
                    await using var desk = await StoreDataCommand.OpenDeskAsync(config, addsMail: true, logger, stop);
                    steps.Add(new());
                    await desk.HealAsync(MailTar.ReadAsync(input, null, Array.MaxLength, stop), steps[^1], stop);
                }

                steps.Add(new());
                await AskAsync(config, new(MailRequestKind.PutBack, parsed.GetValue(heir)), steps[^1], logger, stop);
                await AskAsync(config, new(MailRequestKind.Verify), counts, logger, stop);
                return Sum(steps, counts);
            });
    }

    // Returns false on a stopped node of a pair, where no mail may be added.
    private static async Task<bool> RepairFolderAsync(StoreConfig config, bool isRolledBack, bool acceptsIncomplete, ILogger logger, CancellationToken stop)
    {
        await using var running = await DeskClient.TryConnectAsync(config.Store.Data, stop);
        if (running is not null)
        {
            return isRolledBack || acceptsIncomplete ? throw new StoreUnusableException("This option needs a stopped store. Nothing was changed.") : true;
        }

        StoreDataCommand.RequireOwner(config.Store);
        var repair = new FolderRepair(config.Store, new MimeKitMessageAnalyzer(), Console.Error.WriteLine, logger, TimeProvider.System);
        try
        {
            await repair.RunAsync(acceptsIncomplete, stop);
        }
        catch (StoreBusyException error) when (config.Pair.Role != PairRole.None)
        {
            throw new StoreUnusableException(StoreDataCommand.NotServing, error);
        }

        if (isRolledBack)
        {
            repair.NoteRollBack();
        }

        return config.Pair.Role == PairRole.None;
    }

    private static async Task AskAsync(StoreConfig config, MailRequest request, TransferCounts counts, ILogger logger, CancellationToken stop)
    {
        await using var desk = await StoreDataCommand.OpenDeskAsync(config, addsMail: request.Kind == MailRequestKind.PutBack, logger, stop);
        await desk.ReadAsync(request, stop).CountAsync(counts.TryNote, stop);
    }

    // Turns the counts of the final check into those of the whole repair, and describes them.
    private static string Sum(List<TransferCounts> steps, TransferCounts counts)
    {
        (counts.Checked, counts.Messages, counts.Octets) = (counts.Messages, steps.Sum(step => step.Messages), steps.Sum(step => step.Octets));
        (counts.Skipped, counts.Healed) = (steps.Sum(step => step.Skipped), steps.Sum(step => step.Healed));
        var advice = AdviceOnDamage(counts);
        counts.Damaged.AddRange(steps.SelectMany(step => step.Damaged));
        counts.Problems.AddRange(steps.SelectMany(step => step.Problems));
        return $"Put back {StoreDataCommand.Describe(counts)}." + advice + (counts.SetAside.Exists(item => item.User is null && item.Path.EndsWith(".eml", StringComparison.Ordinal))
            ? "\nSome set-aside messages name no recipient. Name a backup that has them, or give them to a user with --unclaimed-to." : "");
    }

    private static string AdviceOnDamage(TransferCounts counts) =>
        counts.Damaged.Count == 0 ? "" : "\nTo put damaged messages back from a backup, run mailproxy store repair BACKUP.";
}
