using System.ComponentModel.DataAnnotations;

namespace MailProxy.Store.Engine.Quota;

/// <summary>The limits of a user, or of each user of a domain.</summary>
public sealed class QuotaRule
{
    [Description("A user, such as alice@example.org, or a domain, such as @example.org.")]
    [Required]
    public string For { get; set; } = "";

    [Description("Maximum size of all mail of the user, in bytes. 0: no limit.")]
    [Range(0, double.PositiveInfinity)]
    public long Octets { get; set; }

    [Description("Maximum number of messages of the user. 0: no limit.")]
    [Range(0, double.PositiveInfinity)]
    public long Messages { get; set; }
}
