using System.ComponentModel.DataAnnotations;

namespace MailProxy.Store.Engine.Quota;

/// <summary>The limits of a user, or of each user of a domain.</summary>
public sealed class QuotaRule
{
    /// <summary>A user, such as alice@example.org, or a domain, such as @example.org.</summary>
    [Required]
    public string For { get; set; } = "";

    /// <summary>Maximum size of all mail of the user, in bytes. 0: no limit.</summary>
    [Range(0, double.PositiveInfinity)]
    public long Octets { get; set; }

    /// <summary>Maximum number of messages of the user. 0: no limit.</summary>
    [Range(0, double.PositiveInfinity)]
    public long Messages { get; set; }
}
