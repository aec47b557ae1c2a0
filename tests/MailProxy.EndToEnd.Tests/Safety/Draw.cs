namespace MailProxy.EndToEnd.Tests.Safety;

/// <summary>Makes the choices of one seed, and remembers them.</summary>
internal sealed class Draw(int seed)
{
    private readonly Random _random = new(seed);

    /// <summary>Each choice as <c>what: value</c>. It must occur in a configuration that works.</summary>
    public SortedSet<string> Choices { get; } = new(StringComparer.Ordinal);

    /// <summary>A value that is listed twice is twice as likely.</summary>
    public T Of<T>(string what, params T[] values)
    {
        var value = values[_random.Next(values.Length)];
        Choices.Add($"{what}: {value}");
        return value;
    }

    public bool Is(string what, int percent = 50) => Of(what, _random.Next(100) < percent);

    /// <summary>A choice that <c>check</c> may always refuse.</summary>
    public bool Dares(int percent) => _random.Next(100) < percent;
}
