namespace MailProxy.Directory;

/// <summary>
/// The client for whom addresses are looked up. It is no part of the question, and never changes an answer: only the
/// queue in front of a provider reads it, to give each client its share.
/// </summary>
public static class LookupOrigin
{
    private static readonly AsyncLocal<IPAddress?> Current = new();

    /// <summary>The value holds until the async method that has set it returns.</summary>
    public static IPAddress? Client
    {
        get => Current.Value;
        set => Current.Value = value;
    }
}
