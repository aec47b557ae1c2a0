namespace MailProxy.Directory.Providers.Ldap;

// application password = label ":" [protocol *("," protocol)] ":" hash        config/mailproxy.schema: mailProxyAppPassword
// label                = 1*64 characters without ":" and control characters

/// <param name="Problem">
/// The reason why some of the passwords cannot be used, or null if all of them can be used. The reason contains no part of a password.
/// </param>
/// <param name="HasLocked">True if an administrator has locked one of the passwords by putting a mark such as "!" before it.</param>
internal sealed record StoredPasswords(IReadOnlyList<StoredPassword> All, string? Problem, bool HasLocked = false)
{
    /// <summary>At most this many passwords of a user are tried at a login. Each of them can take half a second of CPU time.</summary>
    public const int MaxValues = 16;

    /// <summary>Reads the passwords. A value without a scheme is a password in clear (RFC 4519 2.41 and RFC 2307 5.3).</summary>
    /// <param name="labelled">The values of the attribute for application passwords. Each value has the form <c>label:protocols:hash</c>.</param>
    public static StoredPasswords Parse(IReadOnlyList<string> values, IReadOnlyList<string> labelled)
    {
        var count = values.Count + labelled.Count;
        var all = new List<StoredPassword>();
        var problem = count > MaxValues ? $"only {MaxValues} of {count} passwords are looked at" : null;
        var hasLocked = false;
        foreach (var value in values.Take(MaxValues))
        {
            if (PasswordLock.IsLocked(value, mayBeClear: true, out var beneath))
            {
                hasLocked = true;
                if (beneath is not null)
                {
                    all.Add(new StoredPassword(beneath, IsLocked: true));
                }
            }
            else if (PasswordParser.TryParse(value.StartsWith('{') ? value : "{PLAIN}" + value, out var hash, out var error))
            {
                all.Add(new StoredPassword(hash));
            }
            else
            {
                problem = $"a password {error}";
            }
        }

        foreach (var value in labelled.Take(MaxValues - Math.Min(values.Count, MaxValues)))
        {
            if (Application(value, ref hasLocked, out var error) is { } password)
            {
                all.Add(password);
            }
            else
            {
                problem = error ?? problem;
            }
        }

        return new StoredPasswords(all, problem, hasLocked);
    }

    /// <summary>See <see cref="PasswordLock.DisablesAccount"/>. <see cref="All"/> lacks the bare marks.</summary>
    public bool DisablesAccount => HasLocked && (All.Count == 0 || PasswordLock.DisablesAccount([.. All.Select(password => password.Mark)]));

    public override string ToString() => $"{All.Count} passwords";

    private static StoredPassword? Application(string value, ref bool hasLocked, out string? problem)
    {
        problem = "an application password is not of the form label:protocols:{SCHEME}hash";
        if (value.Split(':', 3) is not [var label, var list, var stored] || !StoredPassword.IsLabel(label))
        {
            return null;
        }

        var protocols = list.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        if (protocols.FirstOrDefault(one => !StoredPassword.KnownProtocols.Contains(one, StringComparer.OrdinalIgnoreCase)) is not null)
        {
            problem = $"application password '{label}' names a protocol that is none of {string.Join(", ", StoredPassword.KnownProtocols)}";
            return null;
        }

        if (PasswordLock.IsLocked(stored, mayBeClear: false, out _))
        {
            (hasLocked, problem) = (true, null);
            return null;
        }

        if (!PasswordParser.TryParse(stored, out var hash, out var error))
        {
            problem = $"application password '{label}' {error}";
            return null;
        }

        return new StoredPassword(hash, label, protocols.Length == 0 ? null : protocols);
    }
}
