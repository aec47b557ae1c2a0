using System.Buffers.Text;

namespace MailProxy.Certificates.Acme;

/// <summary>Reads the key with which a customer of a CA binds an ACME account to the customer's account (RFC 8555 7.3.4).</summary>
internal static class ExternalAccount
{
    /// <summary>Returns the key, or else the reason why the file has none. CAs hand out the key in base64url, and some in plain base64.</summary>
    public static (byte[]? Key, string? Problem) ReadKey(string file)
    {
        if (PasswordFile.FindProblem(file) is { } problem)
        {
            return (null, $"{problem}.");
        }

        var text = PasswordFile.Read(file).Replace('+', '-').Replace('/', '_');
        return Base64Url.IsValid(text) ? (Base64Url.DecodeFromChars(text), null) : (null, $"the first line of '{file}' must be the CA's HMAC key, in base64url.");
    }
}
