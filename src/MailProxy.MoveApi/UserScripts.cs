using System.Collections.Immutable;

namespace MailProxy.MoveApi;

/// <summary>A user's Sieve scripts.</summary>
/// <param name="Texts">The scripts by their names.</param>
/// <param name="Active">The name of the active script, or an empty string.</param>
public sealed record UserScripts(ImmutableDictionary<string, string> Texts, string Active)
{
    public const int MaxCount = 16;

    /// <summary>The maximum size of a script in octets.</summary>
    public const int MaxOctets = 64 * 1024;

    // The maximum length of a script's name in characters (RFC 5804 1.6).
    private const int MaxName = 128;

    public static UserScripts None { get; } = new(ImmutableDictionary<string, string>.Empty, "");

    /// <summary>True if the scripts are within all limits. Scripts from another store or from a backup must be checked with this property.</summary>
    [JsonIgnore]
    public bool IsValid =>
        Texts is { Count: <= MaxCount } && Active is not null && (Active.Length == 0 || Texts.ContainsKey(Active))
        && Texts.All(script => IsName(script.Key) && script.Value is { Length: <= MaxOctets });

    public static bool IsName(string name) =>
        name.Length > 0 && name.EnumerateRunes().Count() <= MaxName && !name.Any(one => char.IsControl(one) || one is '\u2028' or '\u2029');
}
