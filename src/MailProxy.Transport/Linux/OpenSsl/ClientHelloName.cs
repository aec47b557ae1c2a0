namespace MailProxy.Transport.Linux.OpenSsl;

/// <summary>
/// Reads the host name in a ClientHello's server_name extension (RFC 6066 3). This class is needed because OpenSSL reports the name too late: only after it has
/// checked the client's session ticket. The extension begins with the length of the list (2 octets). Each entry of the list has a type (1), a length (2) and a
/// name.
/// </summary>
internal static class ClientHelloName
{
    private const byte HostName = 0;

    // The maximum length of a host name in octets (RFC 1035 2.3.4). OpenSSL refuses a handshake with a longer name.
    private const int MaxOctets = 255;

    /// <summary>
    /// Returns the first name in the extension. Returns null if that is not an ASCII host name; the server then uses its default certificate.
    /// </summary>
    public static string? Read(ReadOnlySpan<byte> extension)
    {
        if (extension.Length < 5 || BinaryPrimitives.ReadUInt16BigEndian(extension) != extension.Length - 2 || extension[2] != HostName)
        {
            return null;
        }

        var length = BinaryPrimitives.ReadUInt16BigEndian(extension[3..]);
        var name = extension[5..];
        return length is > 0 and <= MaxOctets && length <= name.Length && Ascii.IsValid(name[..length]) ? Encoding.ASCII.GetString(name[..length]) : null;
    }
}
