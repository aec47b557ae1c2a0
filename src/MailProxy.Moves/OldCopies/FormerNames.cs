namespace MailProxy.Moves.OldCopies;

/// <summary>
/// Checks a name that the directory no longer has: that of a closed account, or the old one of a renamed user. No store may
/// take it for somebody else's. Each member throws <see cref="MoveException"/>.
/// </summary>
internal static class FormerNames
{
    /// <summary>Returns the canonical form of a renamed user's old name.</summary>
    public static async Task<string> RequireUnusedAsync(MoveContext context, string typed, CancellationToken stop)
    {
        var name = PinLedger.Canonical(typed);
        RequirePlain(name);
        if (await context.RereadAsync(name, stop) is not null)
        {
            throw new MoveException(
                $"{name} is still a user of the directory, so its mail is that user's. Nothing was changed. "
                + "If this is the old name of a renamed user, remove it from the directory, or make it an alias.");
        }

        await RequireNoNamesakeAsync(context, name, stop);
        return name;
    }

    /// <summary>Dovecot may put a name into a path, and doveadm takes * and ? for wildcards.</summary>
    public static void RequirePlain(string name)
    {
        if (name.AsSpan().ContainsAny('/', '*', '?') || ConsulKey.NameProblem(name) is not null)
        {
            throw new MoveException(
                $"A store may take '{PrintableText.Of(name)}' for a path or a pattern, so nothing was changed. Give one user's name. "
                + "If this is one, deal with its mail at the store itself.");
        }
    }

    /// <summary>A Dovecot may know its users without their domain, and would then open a user's mail under this name.</summary>
    public static async Task RequireNoNamesakeAsync(MoveContext context, string name, CancellationToken stop)
    {
        if (name.Contains('@', StringComparison.Ordinal))
        {
            return;
        }

        const string Advice = "Nothing was changed. Give the whole name, with its domain.";
        var everybody = await context.ListDirectoryAsync(stop)
            ?? throw new MoveException($"'{name}' has no domain, and the directory cannot list whose name it may be. {Advice}");
        if (everybody.FirstOrDefault(user => user.StartsWith($"{name}@", StringComparison.Ordinal)) is { } namesake)
        {
            throw new MoveException($"'{name}' has no domain, and a store may take it for {namesake}. {Advice}");
        }
    }

    /// <summary>The directory may give a user another name at the stores.</summary>
    public static async Task RequireNoLoginAsync(MoveContext context, string name, CancellationToken stop)
    {
        foreach (var user in await context.ListDirectoryAsync(stop) ?? [])
        {
            if (name.Equals((await context.RereadAsync(user, stop))?.Login?.Name, StringComparison.OrdinalIgnoreCase))
            {
                throw new MoveException($"The stores know {user} as {name}, so that mail is this user's. Nothing was changed.");
            }
        }
    }
}
