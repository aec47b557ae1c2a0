namespace MailProxy.Proxy.Tests.Soak;

/// <summary>Bytes that depend on their position, so that lost, duplicated or reordered bytes are detected.</summary>
internal static class SoakPattern
{
    // A prime, so that no buffer size is a multiple of it.
    private const int Period = 251;

    private static readonly byte[] Octets = [.. Enumerable.Range(0, 64 * 1024 + Period).Select(at => (byte)(at % Period))];

    /// <summary>Returns up to <paramref name="count"/> bytes of the pattern, starting at this position.</summary>
    public static ReadOnlyMemory<byte> From(int at, int count) => Octets.AsMemory(at % Period, Math.Min(count, 64 * 1024));

    /// <summary>True if the bytes match the pattern at this position.</summary>
    public static bool IsAt(int at, ReadOnlySpan<byte> octets) => octets.SequenceEqual(From(at, octets.Length).Span);
}
