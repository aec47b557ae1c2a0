namespace MailProxy.Store.Access;

/// <summary>
/// The account that may log in as any user. The store keeps only digests of the account's name and password, because digests can be compared in constant time.
/// </summary>
internal sealed class MasterAccount
{
    private readonly byte[] _name;
    private readonly byte[] _password;

    private MasterAccount(string name, string password)
    {
        _name = SHA256.HashData(Encoding.UTF8.GetBytes(name));
        _password = SHA256.HashData(Encoding.UTF8.GetBytes(password));
    }

    /// <summary>Reads the master account's password from a file, as the proxy does.</summary>
    /// <exception cref="InvalidDataException">The file has no password.</exception>
    public static MasterAccount Load(string name, string passwordFile)
    {
        var password = SecretFile.Password(passwordFile);
        if (password.Length == 0)
        {
            throw new InvalidDataException($"'{passwordFile}' is empty; put the master account's password on its first line.");
        }

        if (!SecretFile.IsText(password))
        {
            throw new InvalidDataException($"'{passwordFile}' is not text in UTF-8; save it as UTF-8.");
        }

        return new(name, password);
    }

    public static string? FindProblem(string passwordFile)
    {
        try
        {
            Load("", passwordFile);
            return null;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            return exception.Message;
        }
    }

    /// <summary>Always compares both name and password, so that the time taken does not show which of them was wrong.</summary>
    public bool Matches(string name, ReadOnlySpan<byte> password)
    {
        Span<byte> digest = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData(Encoding.UTF8.GetBytes(name), digest);
        var isName = CryptographicOperations.FixedTimeEquals(digest, _name);
        SHA256.HashData(password, digest);
        var isPassword = CryptographicOperations.FixedTimeEquals(digest, _password);
        return isName & isPassword;
    }
}
