namespace MailProxy.Operations.Watching;

/// <summary>The settings in which proxies should agree, as digests.</summary>
/// <param name="Role">The protocols of the proxy's listeners. Only proxies with the same role are compared.</param>
/// <param name="Digests">By the setting's name.</param>
/// <param name="Users">The digest of the users' files. Null if the proxy has none, or if they have just changed.</param>
internal sealed record NodeSettings(string Role, IReadOnlyDictionary<string, string> Digests, string? Users)
{
    public static NodeSettings None { get; } = new("", new Dictionary<string, string>(), null);

    /// <summary>False if the proxy's directory is meant to differ from the others.</summary>
    public bool ComparesDirectory { get; init; } = true;

    /// <summary>Completes when the users' files have been read. Until then, <see cref="Users"/> is null.</summary>
    internal Task Reading { get; init; } = Task.CompletedTask;
}
