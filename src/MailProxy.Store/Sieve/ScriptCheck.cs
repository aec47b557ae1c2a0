namespace MailProxy.Store.Sieve;

/// <summary>Tells before a move which Sieve scripts of another server will not run at a reference store.</summary>
public static class ScriptCheck
{
    /// <summary>Returns why the store cannot run a script, or null.</summary>
    public static string? ProblemOf(string script) => SieveScript.TryRead(script, maySend: true, out var error) is null ? error : null;
}
