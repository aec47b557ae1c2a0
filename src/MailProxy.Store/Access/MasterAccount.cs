namespace MailProxy.Store.Access;

/// <summary>
/// The account that may log in as any user. The store keeps only digests of the account's name and password, because digests can be compared in constant time.
/// </summary>
internal sealed class MasterAccount
{
    private readonly byte[] _name;
    private readonly byte[] _password;

    // The file's first line octet for octet, for clients other than the proxy that send it so.
    private readonly byte[] _line;

    private MasterAccount(string name, ReadOnlySpan<byte> password, ReadOnlySpan<byte> line)
    {
        _name = SHA256.HashData(Encoding.UTF8.GetBytes(name));
        _password = SHA256.HashData(password.IsEmpty ? line : password);
        _line = SHA256.HashData(line.IsEmpty ? password : line);
    }

    /// <summary>Reads the master account's password from a file, as the proxy does.</summary>
    /// <exception cref="InvalidDataException">The file has no password.</exception>
    public static MasterAccount Load(string name, string passwordFile)
    {
        var password = SecretFile.Password(passwordFile);
        var octets = File.ReadAllBytes(passwordFile);
        var end = octets.AsSpan().IndexOfAny((byte)'\r', (byte)'\n');
        var line = end < 0 ? octets : octets.AsSpan(0, end);

        // A line of blanks, or a byte order mark alone, must not open the account.
        line = line.ContainsAnyExcept((ReadOnlySpan<byte>)[0, (byte)' ', (byte)'\t', 0xBB, 0xBF, 0xEF, 0xFE, 0xFF]) ? line : [];
        var text = SecretFile.IsText(password) ? Encoding.UTF8.GetBytes(password) : [];
        if (line.IsEmpty && text.Length == 0)
        {
            throw new InvalidDataException($"'{passwordFile}' is empty; put the master account's password on its first line.");
        }

        var account = new MasterAccount(name, text, line);
        CryptographicOperations.ZeroMemory(octets);
        CryptographicOperations.ZeroMemory(text);
        return account;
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
        var isPassword = CryptographicOperations.FixedTimeEquals(digest, _password) | CryptographicOperations.FixedTimeEquals(digest, _line);
        return isName & isPassword;
    }
}
