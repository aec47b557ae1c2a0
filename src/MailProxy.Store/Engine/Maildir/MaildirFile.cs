using System.IO.Compression;

namespace MailProxy.Store.Engine.Maildir;

/// <summary>Opens a message's file in a Maildir. Dovecot's plugins may have compressed or encrypted it, and only the file's first octets reveal that.</summary>
internal static class MaildirFile
{
    private const int MaxUnpackedOctets = 1 << 30;

    /// <exception cref="IOException">The file's format is not supported.</exception>
    public static Stream Open(FileInfo file)
    {
        Span<byte> head = stackalloc byte[12];
        using (var handle = File.OpenHandle(file.FullName))
        {
            head = MaildirNames.IsOurs(file.Name) ? [] : head[..RandomAccess.Read(handle, head, 0)];
        }

        var form = head switch
        {
            [0x28, 0xB5, 0x2F, 0xFD, ..] => "compressed with zstd",
            [0xFD, (byte)'7', (byte)'z', (byte)'X', (byte)'Z', 0, ..] => "compressed with xz",
            [(byte)'B', (byte)'Z', (byte)'h', _, .. var rest] when rest.StartsWith("1AY&SY"u8) => "compressed with bzip2",
            _ when head.StartsWith("Dovecot-LZ4\r"u8) => "compressed with lz4",
            _ when head.StartsWith("CRYPTED\u0003\u0007"u8) => "encrypted",
            _ => null,
        };
        return form is not null
            ? throw new IOException($"{file.FullName} is {form}. Let Dovecot write a plain copy of the Maildir (doveadm backup), and import that.")
            : head is [0x1F, 0x8B, ..] ? Unpack(file) : file.OpenRead();
    }

    private static MemoryStream Unpack(FileInfo file)
    {
        using var packed = new GZipStream(file.OpenRead(), CompressionMode.Decompress);
        var content = new MemoryStream();
        var buffer = new byte[16 * 1024];
        try
        {
            while (packed.Read(buffer) is > 0 and var read)
            {
                content.Write(content.Length < MaxUnpackedOctets ? buffer.AsSpan(0, read) : throw new InvalidDataException("It has more than 1 GiB."));
            }
        }
        catch (InvalidDataException error)
        {
            throw new IOException($"{file.FullName} cannot be unpacked: {error.Message}", error);
        }

        content.Position = 0;
        return content;
    }
}
