namespace MailProxy.Proxy.Relay;

/// <summary>Reads the content of messages from the client's connection, within the time limits.</summary>
internal static class ClientContent
{
    /// <summary>Waits for the next bytes, but not longer than the setting Limits:RelayIdle allows.</summary>
    /// <param name="clock">The deadline for the whole message.</param>
    public static async ValueTask<(ReadOnlySequence<byte> Buffer, bool IsCompleted)> ReadAsync(
        ProtocolConnection wire, SessionDeadline clock, LimitOptions limits)
    {
        using var idle = clock.Within(limits.RelayIdle);
        var result = await wire.Input.ReadAsync(clock.Token);
        return (result.Buffer, result.IsCompleted);
    }

    /// <summary>Reads one BDAT chunk and drops it. Returns false if the client left.</summary>
    public static async ValueTask<bool> SkipChunkAsync(ProtocolConnection wire, long size, RelayServices services)
    {
        using var clock = new SessionDeadline(services.Deadlines, services.Settings.Limits.RelayMessage, CancellationToken.None, CancellationToken.None);
        while (size > 0)
        {
            var (buffer, isCompleted) = await ReadAsync(wire, clock, services.Settings.Limits);
            var part = Slice(buffer, size);
            size -= part.Length;
            wire.Input.AdvanceTo(part.End);
            if (size > 0 && isCompleted)
            {
                return false;
            }
        }

        return true;
    }

    public static ReadOnlySequence<byte> Slice(in ReadOnlySequence<byte> buffer, long most) => buffer.Length <= most ? buffer : buffer.Slice(0, most);
}
