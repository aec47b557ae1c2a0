namespace MailProxy.Store.Engine.Transfer;

/// <summary>Names the users and mailboxes that the store has refused in an import, and says which items belong to them.</summary>
internal sealed class ImportRefusals(TransferCounts counts)
{
    private string _user = "";
    private string _mailbox = "";
    private bool _isUserRefused;
    private bool _isMailboxRefused;

    /// <summary>False for a fault that all later items would meet too, such as a full disk.</summary>
    public static bool CanPass(StoreFaultException fault) => IsOfUser(fault) || fault.Kind is StoreFaultKind.Limit or StoreFaultKind.MailboxGone;

    public static bool IsOfUser(StoreFaultException fault) => fault.Kind is StoreFaultKind.UserMoved or StoreFaultKind.UserHeld;

    /// <summary>Call this for each item in turn. Returns false if the item is to be passed over.</summary>
    public bool Admits(MailItem item)
    {
        // The archive does not move with its user.
        if (item is ArchivedItem)
        {
            return true;
        }

        if (item.OwnerOr(_user) is var user && user != _user)
        {
            (_user, _isUserRefused) = (user, false);
        }

        if (item is MailboxItem mailbox)
        {
            (_mailbox, _isMailboxRefused) = (mailbox.Name, false);
        }

        return !_isUserRefused && !(item is MessageItem && _isMailboxRefused);
    }

    public void Note(StoreFaultException fault, bool isOfMailbox)
    {
        var text = fault.Kind switch
        {
            StoreFaultKind.UserMoved => $"Passed over: {fault.Message} To add the user's mail there, run the command at that store, for this user only.",
            StoreFaultKind.UserHeld => $"Passed over: {_user} is being moved. Afterwards, run the command at the user's store, for this user only.",
            _ => $"Passed over: {_user}{(isOfMailbox ? $", {_mailbox}" : "")}: {fault.Message}",
        };
        counts.Problems.Add(text.ReplaceLineEndings(" "));
        _isUserRefused |= IsOfUser(fault);
        _isMailboxRefused |= isOfMailbox;
    }
}
