using System.ComponentModel.DataAnnotations;

namespace MailProxy.Store.Pop3;

/// <summary>How often a user may look for mail by POP3.</summary>
public sealed class Pop3Options
{
    [Description("Least time between two POP3 logins of a user. Mail programs see it as LOGIN-DELAY (RFC 2449). 0: no limit.")]
    [Range(typeof(TimeSpan), "00:00:00", "1.00:00:00")]
    public TimeSpan LoginDelay { get; set; }

    [Description("What an earlier login gets. refuse: an error. stale: the messages that the last login saw, without a look at the mailbox.")]
    public EarlyLogin EarlyLogin { get; set; }
}

public enum EarlyLogin
{
    Refuse,
    Stale,
}
