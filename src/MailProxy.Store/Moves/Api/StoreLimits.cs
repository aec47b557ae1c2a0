using MailProxy.Store.Engine.Filters;
using MailProxy.Store.Sieve;

namespace MailProxy.Store.Moves.Api;

/// <summary>Tells before a move what of another server a reference store cannot take.</summary>
public static class StoreLimits
{
    /// <summary>Returns the name as the store would have it, or null if it cannot have it.</summary>
    public static string? NameOf(string mailbox) => MailboxName.TryNormalize(mailbox, out var normal) ? normal : null;

    /// <summary>Returns why the store cannot run a script, or null.</summary>
    public static string? ProblemOf(string script) => SieveScript.TryRead(script, maySend: true, out var error) is null ? error : null;

    public static bool CanKeep(UserScripts scripts) => scripts?.IsValid != false;
}
