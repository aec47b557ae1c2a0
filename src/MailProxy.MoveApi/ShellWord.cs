namespace MailProxy.MoveApi;

/// <summary>Quotes a user's name in a command that the operator is told to run, so that it is safe to paste into a shell.</summary>
public static class ShellWord
{
    public static string Of(string text) => text.All(character => char.IsLetterOrDigit(character) || character is '@' or '.' or '-' or '_' or '+')
        ? text
        : $"'{text.Replace("'", @"'\''", StringComparison.Ordinal)}'";
}
