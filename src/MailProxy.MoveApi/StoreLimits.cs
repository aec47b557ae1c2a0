namespace MailProxy.MoveApi;

/// <summary>Tells before a move what of another server a reference store cannot take.</summary>
public static class StoreLimits
{
    /// <summary>Returns the name as the store would have it, or null if it cannot have it.</summary>
    public static string? NameOf(string mailbox) => MailboxName.TryNormalize(mailbox, out var normal) ? normal : null;

    public static bool CanKeep(UserScripts scripts) => scripts?.IsValid != false;
}
