using MailProxy.Store.Sieve;

namespace MailProxy.Store.Engine.Filters;

/// <summary>A user's Sieve scripts.</summary>
/// <param name="Texts">The scripts by their names.</param>
/// <param name="Active">The name of the active script, or an empty string.</param>
public sealed record UserScripts(ImmutableDictionary<string, string> Texts, string Active)
{
    internal const int MaxCount = 16;

    // The maximum length of a script's name in characters (RFC 5804 1.6).
    private const int MaxName = 128;

    internal static UserScripts None { get; } = new(ImmutableDictionary<string, string>.Empty, "");

    /// <summary>True if the scripts are within all limits. Scripts from another store or from a backup must be checked with this property.</summary>
    internal bool IsValid =>
        Texts is { Count: <= MaxCount } && Active is not null && (Active.Length == 0 || Texts.ContainsKey(Active))
        && Texts.All(script => IsName(script.Key) && script.Value is { Length: <= SieveScript.MaxOctets });

    internal static bool IsName(string name) =>
        name.Length > 0 && name.EnumerateRunes().Count() <= MaxName && !name.Any(one => char.IsControl(one) || one is '\u2028' or '\u2029');
}
