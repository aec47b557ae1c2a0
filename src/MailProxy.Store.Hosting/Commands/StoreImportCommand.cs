using MailProxy.Store.Engine.Maildir;

namespace MailProxy.Store.Hosting.Commands;

/// <summary><c>mailproxy store import USER MAILDIR</c>: adds the mail of a Maildir to a user's mail. See docs/store-engines.md.</summary>
internal static class StoreImportCommand
{
    public static Command Create()
    {
        var user = new Argument<string>("USER") { Description = "The user, as local@domain." };
        var maildir = new Argument<DirectoryInfo>("MAILDIR") { Description = "The user's Maildir: the folder that has cur, new and tmp. It is only read." };
        return StoreDataCommand.With(
            new Command("import", "Add a Maildir of Dovecot or Courier to a user's mail. A second run adds only what is new.") { user, maildir },
            async (parsed, config, counts, logger, stop) =>
            {
                await using var desk = await StoreDataCommand.OpenDeskAsync(config, addsMail: true, logger, stop);
                await desk.ImportAsync(
                    MaildirReader.Read(parsed.GetRequiredValue(maildir).FullName, parsed.GetRequiredValue(user)).ToAsyncEnumerable(), counts, stop);
                return StoreDataCommand.DescribeAdded("Imported", counts);
            });
    }
}
