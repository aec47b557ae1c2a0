using MailProxy.MoveApi;
using MailProxy.Store.Engine.Transfer;

namespace MailProxy.Commands;

/// <summary><c>mailproxy store archive USER</c>: lists or saves a user's archived messages. See docs/store-archive.md.</summary>
internal static class StoreArchiveCommand
{
    public static Command Create()
    {
        var user = new Argument<string>("USER") { Description = "The user, as local@domain." };
        var since = TimeOption("--since", "Only messages from this time on, e.g. 2026-03-01 or 2026-03-01T14:00. Without a zone, the time is UTC.");
        var until = TimeOption("--until", "Only messages before this time.");
        var save = new Option<DirectoryInfo?>("--save") { Description = "Write each message to a file in this folder." };
        return StoreDataCommand.With(
            new Command("archive", "List the messages that a user got, even if the user has deleted them.") { user, since, until, save },
            async (parsed, config, counts, logger, stop) =>
            {
                var folder = parsed.GetValue(save);
                var request = new MailRequest(
                    folder is null ? MailRequestKind.ListArchive : MailRequestKind.ReadArchive, parsed.GetRequiredValue(user),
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
