using System.Collections.Immutable;
using System.Text.Unicode;

namespace MailProxy.Moves.ForeignStores;

/// <summary>A user's Sieve scripts at one store, octet for octet.</summary>
/// <param name="Active">The name of the active script, or an empty string.</param>
internal sealed record Scripts(IReadOnlyList<Script> All, string Active)
{
    public static Scripts None { get; } = new([], "");

    public bool Has(Script script) => All.Any(one => one.Digest == script.Digest);

    public Script? Find(string name) => All.FirstOrDefault(script => script.Name == name);

    /// <summary>As a reference store and a backup keep them.</summary>
    public UserScripts ToTexts() => new(All.ToImmutableDictionary(script => script.Name, script => script.Text), Active);
}

internal sealed record Script(string Name, byte[] Octets)
{
    public UInt128 Digest { get; } = MailDigest.Exact(Octets);

    public bool IsUtf8 => Utf8.IsValid(Octets);

    /// <summary>Old webmail wrote scripts in ISO 8859-1.</summary>
    public string Text => IsUtf8 ? Encoding.UTF8.GetString(Octets) : Encoding.Latin1.GetString(Octets);
}
