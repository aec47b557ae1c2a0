using MailProxy.Testing;
using MailProxy.Transport.Tls.Tickets;

namespace MailProxy.Transport.Tests.Tls.Tickets;

/// <summary>Writes ticket key files for tests. A number stands for a key.</summary>
internal static class TicketFiles
{
    /// <summary>Returns a key record in which every octet is this number.</summary>
    public static byte[] Record(byte number) => [.. Enumerable.Repeat(number, TicketKey.Octets)];

    /// <summary>Writes a key file that only its owner can read. The path is always the same.</summary>
    public static string Write(TempDirectory directory, params byte[] numbers) => WriteOctets(directory, [.. numbers.SelectMany(Record)]);

    public static string WriteOctets(TempDirectory directory, byte[] octets)
    {
        var path = directory.File("ticket.key");
        File.Delete(path);
        File.WriteAllBytes(path, octets);
        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        }

        return path;
    }
}
