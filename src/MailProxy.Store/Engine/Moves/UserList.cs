namespace MailProxy.Store.Engine.Moves;

/// <summary>
/// Lists the users whom this store serves, with the size of their mail. The list leaves out users who have moved away, and users whose mail is still being
/// copied here.
/// </summary>
internal sealed class UserList(StoreParts parts)
{
    // If the caller wants the size of each user's mail, a page of users ends once this many messages have been counted. A request then takes at most about a
    // second.
    private const long MessagesOfPage = 500_000;

    // The list starts at this key, and so skips user names that begin with U+0001. The store uses such names for mail that is still being copied here.
    private static readonly byte[] First = [2];

    /// <summary>See <see cref="Arrivals.Mark"/>.</summary>
    public string Mark => parts.Gate.Arrivals.Mark;

    /// <summary>Returns the users who were not yet in the list at a mark, and perhaps some who were. Returns null if the store cannot tell.</summary>
    public IReadOnlyList<StoreUser>? Since(string mark) => parts.Gate.Arrivals.Since(mark)
        ?.Where(user => user[0] >= First[0] && parts.Gate.Record(user) is { Fence: null, Stage: null })
        .Where(user => parts.Users.Read(user, state => !state.Mailboxes.IsEmpty))
        .Select(user => new StoreUser(user, 0, 0)).ToList();

    /// <summary>Reads a page of users, sorted by the octets of their names in UTF-8.</summary>
    /// <param name="after">The last name of the previous page, or an empty string for the first page.</param>
    public (IReadOnlyList<StoreUser> Users, bool IsLast) Read(string after, int most, bool withSizes, CancellationToken cancellationToken)
    {
        (var found, var isLast) = Names(after.Length == 0 ? First : StoreKeys.BehindUser(after), most);
        List<StoreUser> users = new(found.Count);
        long counted = 0;
        foreach ((var user, var mailboxes) in found)
        {
            if (counted > MessagesOfPage)
            {
                return (users, false);
            }

            cancellationToken.ThrowIfCancellationRequested();
            (var messages, var octets) = withSizes ? Weigh(mailboxes) : default;
            counted += messages;
            users.Add(new StoreUser(user, messages, octets));
        }

        return (users, isLast);
    }

    /// <summary>Lists the users with an old copy, sorted.</summary>
    public IEnumerable<string> LeftBehind(string after) =>
        parts.Gate.Unpurged.Where(user => string.CompareOrdinal(user, after) > 0).Order(StringComparer.Ordinal).Where(HasAnything);

    public bool HasAnything(string user) => MailboxesOf(user).Count > 0 || parts.Filters.ReadScripts(user) is not null;

    public (long Messages, long Octets) Weigh(string user) => Weigh(MailboxesOf(user));

    private List<ulong> MailboxesOf(string user) =>
        parts.Database.ReadAll(StoreTable.Mailboxes, StoreKeys.Name(user, ""), (_, value) => StoreRecords.ReadMailbox(value).Id);

    private (List<(string User, List<ulong> Mailboxes)> Found, bool IsLast) Names(byte[] start, int most)
    {
        List<(string User, List<ulong> Mailboxes)> found = [];
        var isLast = true;
        var skipped = "";
        parts.Database.Scan(StoreTable.Mailboxes, start, null, (key, value) =>
        {
            var user = StoreKeys.UserOf(key);
            if (user == skipped)
            {
                return true;
            }

            if (found.Count == 0 || found[^1].User != user)
            {
                if (parts.Gate.Record(user) is not { Fence: null, Stage: null })
                {
                    skipped = user;
                    return true;
                }

                if (found.Count == most)
                {
                    isLast = false;
                    return false;
                }

                found.Add((user, []));
            }

            found[^1].Mailboxes.Add(StoreRecords.ReadMailbox(value).Id);
            return true;
        });
        return (found, isLast);
    }

    private (long Messages, long Octets) Weigh(List<ulong> mailboxes)
    {
        (long messages, long octets) = (0, 0);
        foreach (var mailbox in mailboxes.Where(mailbox => mailbox != 0))
        {
            parts.Database.Scan(StoreTable.Messages, StoreKeys.Number(mailbox), (_, value) =>
            {
                messages++;
                octets += StoreRecords.ReadSize(value);
                return true;
            });
        }

        return (messages, octets);
    }
}
