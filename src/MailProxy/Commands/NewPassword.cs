using System.Security.Cryptography;

namespace MailProxy.Commands;

/// <summary>Asks for a new password. At a terminal the password must be typed twice, because it is not shown.</summary>
internal static class NewPassword
{
    /// <summary>Returns the password in UTF-8. Returns null if no password was typed, or if the two passwords differ.</summary>
    public static byte[]? Read(string user, out string refusal)
    {
        refusal = "No password was given. Nothing was changed.";
        if (PasswordPrompt.Read($"New password of {user}: ") is not { Length: > 0 } password)
        {
            return null;
        }

        if (Console.IsInputRedirected)
        {
            return password;
        }

        var again = PasswordPrompt.Read("Repeat it: ");
        refusal = "The two passwords are different. Nothing was changed.";
        return again is not null && CryptographicOperations.FixedTimeEquals(password, again) ? password : null;
    }
}
