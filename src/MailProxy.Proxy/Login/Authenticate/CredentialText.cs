using System.Text.Unicode;

namespace MailProxy.Proxy.Login.Authenticate;

/// <summary>Checks names and passwords as soon as they are read, so that control characters never reach a log, a directory or a store.</summary>
internal static class CredentialText
{
    private const int NameLimit = 255;
    private const int PasswordLimit = 8_192;

    /// <summary>Reads a user name, which has 1 to 255 bytes of UTF-8 and no control characters.</summary>
    public static bool TryName(ReadOnlySpan<byte> octets, out string name)
    {
        name = "";
        if (octets.Length is 0 or > NameLimit || !IsClean(octets))
        {
            return false;
        }

        name = Encoding.UTF8.GetString(octets);
        return !name.AsSpan().ContainsAnyInRange('\u007F', '\u009F');
    }

    /// <summary>True for a password of 1 to 8,192 bytes of UTF-8 without control characters.</summary>
    public static bool IsPassword(ReadOnlySpan<byte> octets) => octets.Length is > 0 and <= PasswordLimit && IsClean(octets);

    // This check misses C1 control characters, which have two bytes in UTF-8. For user names, TryName finds them later in the decoded text.
    private static bool IsClean(ReadOnlySpan<byte> octets) =>
        octets.IndexOfAnyInRange((byte)0, (byte)0x1F) < 0 && !octets.Contains((byte)0x7F) && Utf8.IsValid(octets);
}
