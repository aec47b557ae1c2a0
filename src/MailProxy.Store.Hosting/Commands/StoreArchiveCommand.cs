using MailProxy.Nodes.Commands;
using MailProxy.Store.Engine.Transfer;

namespace MailProxy.Store.Hosting.Commands;

/// <summary><c>mailproxy store archive USER</c>: lists or saves a user's archived messages. See docs/store-archive.md.</summary>
internal static class StoreArchiveCommand
{
    public static Command Create()
    {
        var user = new Argument<string?>("USER")
        {
            Description = "The user, as local@domain. With --rebuild, leave it out for all users.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var since = TimeOption("--since", "Only messages from this time on, e.g. 2026-03-01 or 2026-03-01T14:00. Without a zone, the time is UTC.");
        var until = TimeOption("--until", "Only messages before this time.");
        var save = new Option<DirectoryInfo?>("--save") { Description = "Write each message to a file in this folder." };
        var rebuild = new Option<bool>("--rebuild") { Description = "Add what the bucket has to the store's list, as after the loss of a disk." };
        var expire = new Option<bool>("--expire") { Description = "With --rebuild: let Store:Archive:Keep delete what is found, whichever store uploaded it." };
        var command = new Command("archive", "List the messages that a user got, even if the user has deleted them.")
        {
            user, since, until, save, rebuild, expire,
        };
        command.Validators.Add(result =>
        {
            var isRebuild = result.GetValue(rebuild);
            if (isRebuild && new Option[] { since, until, save }.Any(option => result.GetResult(option) is { Implicit: false }))
            {
                result.AddError("--rebuild does not go with --since, --until or --save.");
            }

            if (!isRebuild && (result.GetValue(user) is null || result.GetValue(expire)))
            {
                result.AddError("Name a user, or give --rebuild. --expire needs --rebuild.");
            }
        });
        return StoreDataCommand.With(
            command,
            async (parsed, config, counts, logger, stop) =>
            {
                if (parsed.GetValue(rebuild))
                {
                    var wish = new MailRequest(MailRequestKind.RebuildArchive, parsed.GetValue(user), Expires: parsed.GetValue(expire));
                    return await RebuildAsync(config, wish, counts, logger, stop);
                }

                var folder = parsed.GetValue(save);
                var request = new MailRequest(
                    folder is null ? MailRequestKind.ListArchive : MailRequestKind.ReadArchive, parsed.GetValue(user),
                    parsed.GetValue(since) ?? DateTimeOffset.UnixEpoch, parsed.GetValue(until) ?? DateTimeOffset.MaxValue);
                await using var desk = await StoreDataCommand.OpenDeskAsync(config, addsMail: false, logger, stop);
                var found = new List<ArchivedItem>();
                await foreach (var message in desk.ReadAsync(request, stop).Where(item => !counts.TryNote(item)).Cast<ArchivedItem>())
                {
                    await (folder is null ? Task.CompletedTask : SaveAsync(message, folder, stop));
                    found.Add(message with { Content = null });
                    (counts.Messages, counts.Octets) = (counts.Messages + 1, counts.Octets + message.Size);
                }

                Console.Out.WriteLine(parsed.GetValue<bool>("--json")
                    ? CommandOutput.Json(new { messages = found.Select(one => new { one.Id, one.Time, one.Size, Object = one.Place }) })
                    : Text(found) + $"\n{StoreDataCommand.Describe(counts)}{(folder is null ? "" : $", saved in {folder}")}.");
                return null;
            });
    }

    private static async Task<string> RebuildAsync(StoreConfig config, MailRequest request, TransferCounts counts, ILogger logger, CancellationToken stop)
    {
        await using var desk = await StoreDataCommand.OpenDeskAsync(config, addsMail: true, logger, stop);
        await desk.ReadAsync(request, stop).CountAsync(counts.TryNote, stop);
        var result = $"Added to the archive's list: {StoreDataCommand.Describe(counts)}.";
        if (request.Expires || counts.Messages == 0 || config.Store.Archive.Keep == TimeSpan.Zero)
        {
            return result;
        }

        return result + "\nStore:Archive:Keep does not delete them, because some may be another store's. To let it, run the command again with --expire.";
    }

    private static async Task SaveAsync(ArchivedItem message, DirectoryInfo folder, CancellationToken stop)
    {
        folder.Create();
        var path = Path.Combine(folder.FullName, Path.GetFileName(message.Id) + ".eml");
        File.Delete(path);
        await using var file = StoreDataCommand.CreatePrivate(path);
        await message.Content!.CopyToAsync(file, stop);
    }

    private static string Text(List<ArchivedItem> found)
    {
        var table = new TextTable("TIME", "BYTES", "ID", "WHERE");
        found.ForEach(one => table.Add(
            one.Time.ToString("u", CultureInfo.InvariantCulture), one.Size.ToString(CultureInfo.InvariantCulture), one.Id, one.Place.Length > 0
                ? one.Place : "store"));
        return table.ToString();
    }

    private static Option<DateTimeOffset?> TimeOption(string name, string description) => new(name)
    {
        Description = description,
        CustomParser = result =>
        {
            if (DateTimeOffset.TryParse(result.Tokens[0].Value, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time))
            {
                return time;
            }

            result.AddError($"{name} takes a time such as 2026-03-01 or 2026-03-01T14:00.");
            return null;
        },
    };
}
