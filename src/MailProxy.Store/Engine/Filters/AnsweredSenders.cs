namespace MailProxy.Store.Engine.Filters;

/// <summary>
/// Reads and writes the list of vacation replies that were sent for a user, oldest first. Each entry has two fields. The first is a digest (16 octets) of the
/// sender and the Sieve :handle. The second is the reply's Unix time as an int64.
/// </summary>
internal static class AnsweredSenders
{
    private const int IdOctets = 16;
    private const int EntryOctets = IdOctets + sizeof(long);

    // RFC 5230 4.2 asks a server to remember at least 1,000 replies.
    private const int MaxEntries = 1_000;

    public static bool IsValid(byte[] list) => list.Length % EntryOctets == 0 && list.Length <= MaxEntries * EntryOctets;

    public static byte[] IdOf(string sender, string handle) => SHA256.HashData(Encoding.UTF8.GetBytes($"{sender.ToLowerInvariant()}\0{handle}"))[..IdOctets];

    public static bool Has(byte[] list, byte[] id, DateTimeOffset since) => list.Chunk(EntryOctets).Any(
        entry => entry.AsSpan().StartsWith(id) && BinaryPrimitives.ReadInt64LittleEndian(entry.AsSpan(IdOctets)) > since.ToUnixTimeSeconds());

    public static byte[] Without(byte[] list, byte[] id) =>
        [.. list.Chunk(EntryOctets).Where(entry => !entry.AsSpan().StartsWith(id)).SelectMany(entry => entry)];

    public static byte[] With(byte[] list, byte[] id, DateTimeOffset now)
    {
        var time = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(time, now.ToUnixTimeSeconds());
        return [.. Without(list, id).TakeLast((MaxEntries - 1) * EntryOctets), .. id, .. time];
    }
}
