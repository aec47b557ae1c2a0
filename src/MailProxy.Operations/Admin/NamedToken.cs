namespace MailProxy.Operations.Admin;

/// <summary>The token of one operator, which can be revoked alone.</summary>
public sealed record NamedToken(string Name, AdminRole Role, AdminToken Token)
{
    private const int LongestName = 64;

    /// <summary>Returns why a text cannot be an operator's name, or null if it can.</summary>
    public static string? NameProblem(string name) =>
        name.Length is > 0 and <= LongestName && char.IsLetterOrDigit(name[0])
        && name.All(letter => char.IsLetterOrDigit(letter) || letter is '.' or '-' or '_' or '@')
            ? null
            : $"a name has up to {LongestName} letters, digits and . - _ @, and begins with a letter or digit";

    /// <summary>Returns a name that a client has chosen itself, in a form that cannot pass for a proven one.</summary>
    public static string Claimed(string name) => PrintableText.Of(name, 200).Replace('(', '[').Replace(')', ']');

    /// <summary>The name in the audit, and in the records of locks and jobs.</summary>
    public static string Proven(string name) => $"{name} (own token)";
}
