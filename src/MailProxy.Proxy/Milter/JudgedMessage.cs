using System.Runtime.CompilerServices;

namespace MailProxy.Proxy.Milter;

/// <summary>
/// A message with the changes that milters have made so far. The body stays in the spool (temporary storage) in which the message was received. If a milter has
/// replaced the body, the new body has its own spool.
/// </summary>
internal sealed class JudgedMessage
{
    // The maximum length of a header in bytes. RFC 5322 has no limit for headers, and Postfix reads 100 kB. A header of more than 1 MiB is an attack on the
    // programs that read it.
    private const int MostHeader = 1024 * 1024;

    // Each field costs memory, and a round trip to each milter. A header of the maximum length could have 350,000.
    private const int MostHeaderLines = 20_000;

    // The size of the first read from the message, in bytes. Nearly every header fits into this size.
    private const int FirstRead = 16 * 1024;

    private bool _isReplaced;

    private JudgedMessage(EditedHeader header, MessageSpool body, long bodyStart) => (Header, Body, BodyStart) = (header, body, bodyStart);

    public EditedHeader Header { get; }

    /// <summary>The memory that the header has taken before any change.</summary>
    public int HeaderBytes { get; private init; }

    public MessageSpool Body { get; private set; }

    public long BodyStart { get; private set; }

    public bool IsEdited => Header.IsEdited || _isReplaced;

    /// <summary>
    /// Separates the header of a message from its body. Returns null if the header is too long. Throws <see cref="IOException"/> if the disk fails.
    /// </summary>
    public static async ValueTask<JudgedMessage?> ReadAsync(MessageSpool spool)
    {
        var most = (int)Math.Min(spool.Length, MostHeader);
        var octets = new byte[Math.Min(most, FirstRead)];
        var length = 0;
        var body = -1;
        while (body < 0 && length < most)
        {
            if (length == octets.Length)
            {
                Array.Resize(ref octets, Math.Min(most, 2 * octets.Length));
            }

            // All bytes are searched again, because the empty line after the header may have come in two parts.
            length += await spool.ReadAsync(length, octets.AsMemory(length));
            body = HeaderFieldReader.FindBody(octets.AsSpan(0, length));
        }

        if (body < 0 && spool.Length > most)
        {
            return null;
        }

        var end = body < 0 ? length : body;
        if (octets.AsSpan(0, end).Count("\r\n"u8) > MostHeaderLines)
        {
            return null;
        }

        var fields = HeaderFieldReader.Read(octets.AsMemory(0, end));
        return new(new EditedHeader(fields), spool, end) { HeaderBytes = octets.Length + (fields.Capacity * Unsafe.SizeOf<HeaderField>()) };
    }

    public void Replace(MessageSpool body) => (Body, BodyStart, _isReplaced) = (body, 0, true);
}
