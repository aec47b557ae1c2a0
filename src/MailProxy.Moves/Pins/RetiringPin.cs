namespace MailProxy.Moves.Pins;

/// <summary>A pin on its way to being removed.</summary>
/// <param name="MayWrite">True if the user's home is written where the other rules lead elsewhere.</param>
internal sealed record RetiringPin(string User, string Store, bool MayWrite)
{
    /// <summary>True if the home is written even if the user's domain or slot leads to the store, so that the user stays there when these move.</summary>
    public bool WantsHome { get; init; }

    /// <summary>The pin as it was read before the home was written.</summary>
    public PinEntry? Entry { get; init; }

    /// <summary>True if the last step has written the home, or would have in a dry run.</summary>
    public bool IsWritten { get; init; }

    /// <summary>The home that the write replaces, or null.</summary>
    public string? OldHome { get; init; }

    /// <summary>True if somebody else has changed or deleted the pin.</summary>
    public bool IsOutdated { get; init; }

    /// <summary>The reason why the pin cannot go now, or null.</summary>
    public string? Stays { get; init; }

    /// <summary>True if the pin stays for a proxy that is stopped, so that a command need not wait for it.</summary>
    public bool WaitsForProxy { get; init; }

    public bool IsOnItsWay => Stays is null && !IsOutdated;
}
