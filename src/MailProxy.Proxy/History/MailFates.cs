namespace MailProxy.Proxy.History;

public static class MailFates
{
    private static readonly string[] Names = [.. Enum.GetNames<MailFate>().Select(name => name.ToLowerInvariant())];

    /// <summary>The name in logs, metrics and commands, such as <c>deferred</c>.</summary>
    public static string NameOf(MailFate fate) => Names[(int)fate];
}
