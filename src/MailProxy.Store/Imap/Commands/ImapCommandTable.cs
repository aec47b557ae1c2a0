using MailProxy.Store.Imap.Append;
using MailProxy.Store.Imap.Fetch;
using MailProxy.Store.Imap.Notify;
using MailProxy.Store.Imap.Search;
using MailProxy.Store.Imap.Sort;

namespace MailProxy.Store.Imap.Commands;

/// <summary>
/// Every IMAP command with the session states that allow it (RFC 9051 6). A new command needs a method for <see cref="ImapCommandEntry.Run"/> and a line here.
/// </summary>
internal static class ImapCommandTable
{
    private static readonly FrozenDictionary<string, ImapCommandEntry> Table = new ImapCommandEntry[]
    {
        new("CAPABILITY", ImapStates.Any, AnyTimeCommands.CapabilityAsync),
        new("NOOP", ImapStates.Any, AnyTimeCommands.NoopAsync),
        new("LOGOUT", ImapStates.Any, AnyTimeCommands.LogoutAsync),
        new("ID", ImapStates.Any, AnyTimeCommands.IdAsync),
        new("STARTTLS", ImapStates.NotAuthenticated, LoginCommands.StartTlsAsync),
        new("AUTHENTICATE", ImapStates.NotAuthenticated, LoginCommands.AuthenticateAsync),
        new("LOGIN", ImapStates.NotAuthenticated, LoginCommands.LoginAsync),
        new("ENABLE", ImapStates.LoggedIn, AnyTimeCommands.EnableAsync),
        new("NAMESPACE", ImapStates.LoggedIn, ListCommands.NamespaceAsync),
        new("LIST", ImapStates.LoggedIn, ListCommands.ListAsync),
        new("LSUB", ImapStates.LoggedIn, ListCommands.LsubAsync),
        new("SUBSCRIBE", ImapStates.LoggedIn, MailboxCommands.SetSubscribedAsync),
        new("UNSUBSCRIBE", ImapStates.LoggedIn, MailboxCommands.SetSubscribedAsync),
        new("CREATE", ImapStates.LoggedIn, MailboxCommands.CreateAsync),
        new("DELETE", ImapStates.LoggedIn, MailboxCommands.DeleteAsync),
        new("RENAME", ImapStates.LoggedIn, MailboxCommands.RenameAsync),
        new("STATUS", ImapStates.LoggedIn, StatusCommand.RunAsync),
        new("GETQUOTA", ImapStates.LoggedIn, QuotaCommands.GetAsync),
        new("GETQUOTAROOT", ImapStates.LoggedIn, QuotaCommands.GetRootAsync),
        new("SETQUOTA", ImapStates.LoggedIn, QuotaCommands.SetAsync),
        new("SELECT", ImapStates.LoggedIn, SelectCommands.SelectAsync),
        new("EXAMINE", ImapStates.LoggedIn, SelectCommands.SelectAsync),
        new("APPEND", ImapStates.LoggedIn, AppendCommand.RunAsync),
        new("IDLE", ImapStates.LoggedIn, IdleCommand.RunAsync),
        new("NOTIFY", ImapStates.LoggedIn, NotifyCommand.RunAsync),
        new("COMPRESS", ImapStates.LoggedIn, AnyTimeCommands.CompressAsync),
        new("CHECK", ImapStates.Selected, AnyTimeCommands.NoopAsync),
        new("CLOSE", ImapStates.Selected, SelectCommands.CloseAsync),
        new("UNSELECT", ImapStates.Selected, SelectCommands.UnselectAsync),
        new("EXPUNGE", ImapStates.Selected, ExpungeCommands.ExpungeAsync),
        new("UID EXPUNGE", ImapStates.Selected, ExpungeCommands.UidExpungeAsync),
        new("FETCH", ImapStates.Selected, FetchCommand.RunAsync, DelaysExpunge: true),
        new("UID FETCH", ImapStates.Selected, FetchCommand.RunAsync),
        new("STORE", ImapStates.Selected, StoreCommand.RunAsync, DelaysExpunge: true),
        new("UID STORE", ImapStates.Selected, StoreCommand.RunAsync),
        new("SEARCH", ImapStates.Selected, SearchCommand.RunAsync, DelaysExpunge: true),
        new("UID SEARCH", ImapStates.Selected, SearchCommand.RunAsync),
        new("CANCELUPDATE", ImapStates.Selected, SearchContext.CancelAsync),
        new("SORT", ImapStates.Selected, SortCommand.RunAsync, DelaysExpunge: true),
        new("UID SORT", ImapStates.Selected, SortCommand.RunAsync),
        new("THREAD", ImapStates.Selected, ThreadCommand.RunAsync, DelaysExpunge: true),
        new("UID THREAD", ImapStates.Selected, ThreadCommand.RunAsync),
        new("REPLACE", ImapStates.Selected, AppendCommand.RunAsync),
        new("UID REPLACE", ImapStates.Selected, AppendCommand.RunAsync),
        new("COPY", ImapStates.Selected, CopyCommands.RunAsync),
        new("UID COPY", ImapStates.Selected, CopyCommands.RunAsync),
        new("MOVE", ImapStates.Selected, CopyCommands.RunAsync),
        new("UID MOVE", ImapStates.Selected, CopyCommands.RunAsync),
    }.ToFrozenDictionary(entry => entry.Name);

    public static ImapCommandEntry? Find(string name) => Table.GetValueOrDefault(name);
}

/// <summary>A command in the table.</summary>
/// <param name="Name">The command's name in upper case. <c>UID FETCH</c> and <c>FETCH</c> are two commands.</param>
/// <param name="When">The session states that allow the command.</param>
/// <param name="Run">Runs the command: writes its untagged responses and returns the tagged response.</param>
/// <param name="DelaysExpunge">True if no EXPUNGE response may be sent during the command (RFC 9051 7.5.1).</param>
internal sealed record ImapCommandEntry(
    string Name, ImapStates When, Func<ImapSession, ImapCommand, ValueTask<ImapReply>> Run, bool DelaysExpunge = false);
