using System.ComponentModel.DataAnnotations;

namespace MailProxy.Store.Pop3;

/// <summary>Settings of the store's POP3 server.</summary>
public sealed class Pop3Options
{
    /// <summary>Least time between two POP3 logins of a user. Mail programs see it as LOGIN-DELAY (RFC 2449). 0: no limit.</summary>
    [Range(typeof(TimeSpan), "00:00:00", "1.00:00:00")]
    public TimeSpan LoginDelay { get; set; }

    /// <summary>What an earlier login gets. refuse: an error. stale: the messages that the last login saw, without a look at the mailbox.</summary>
    public EarlyLogin EarlyLogin { get; set; }

    /// <summary>
    /// Form of the messages' ids. dovecot: Dovecot's default form, for mail that was imported from there. After a change, mail programs that leave mail on the
    /// server fetch all of it again.
    /// </summary>
    public UidlFormat UidlFormat { get; set; }
}

public enum UidlFormat
{
    Own,
    Dovecot,
}

public enum EarlyLogin
{
    Refuse,
    Stale,
}
