using System.ComponentModel.DataAnnotations;

namespace MailProxy.Store.Engine.Quota;

/// <summary>How much mail each user may keep.</summary>
public sealed class QuotaOptions
{
    /// <summary>Maximum size of all mail of a user, in bytes. 0: no limit.</summary>
    [Range(0, double.PositiveInfinity)]
    public long Octets { get; set; }

    /// <summary>Maximum number of messages of a user. 0: no limit.</summary>
    [Range(0, double.PositiveInfinity)]
    public long Messages { get; set; }

    /// <summary>The store sends a warning to a user when new mail raises the user's usage to this percentage of a limit. 0: no warning.</summary>
    [Range(0, 100)]
    public int WarnPercent { get; set; } = 90;

    /// <summary>Different limits for some users and domains. A user's own entry takes precedence over the domain's entry.</summary>
    public List<QuotaRule> Rules { get; set; } = [];

    internal IEnumerable<string> Validate(string path) => SettingRanges.Validate(this, path).Concat(Rules.Index().SelectMany(rule =>
        SettingRanges.Validate(rule.Item, $"{path}:{nameof(Rules)}:{rule.Index}")
            .Concat(rule.Item.For.Length > 1 && rule.Item.For.Contains('@', StringComparison.Ordinal)
            ? [] : [$"{path}:{nameof(Rules)}:{rule.Index}:{nameof(QuotaRule.For)}: write a user as alice@example.org, and a domain as @example.org."])));
}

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
