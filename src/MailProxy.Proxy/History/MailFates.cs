namespace MailProxy.Proxy.History;

public static class MailFates
{
    private static readonly string[] Names = [.. Enum.GetNames<MailFate>().Select(name => name.ToLowerInvariant())];

    /// <summary>The name in logs, metrics and commands, such as <c>deferred</c>.</summary>
    public static string NameOf(MailFate fate) => Names[(int)fate];

    /// <summary>True if the next server has taken the message.</summary>
    public static bool IsTaken(MailFate fate) => fate is MailFate.Delivered or MailFate.Queued or MailFate.Relayed;
}
