using System.IO.Pipelines;

namespace MailProxy.Proxy.Relay;

/// <summary>Reads the content of messages from the client's connection, within the time limits.</summary>
internal static class ClientContent
{
    /// <summary>Waits for the next bytes, but not longer than the setting Limits:RelayIdle allows.</summary>
    /// <param name="clock">The deadline for the whole message.</param>
    /// <param name="session">The session's deadline. Of its causes, only an eviction ends the wait.</param>
    public static async ValueTask<(ReadOnlySequence<byte> Buffer, bool IsCompleted)> ReadAsync(
        ProtocolConnection wire, SessionDeadline clock, SessionDeadline session, LimitOptions limits)
    {
        using var idle = clock.Within(limits.RelayIdle);
        ReadResult result;

        // Only during the read, because a wait for a store that the clock ends counts against the store.
        using (session.Token.UnsafeRegister(static state => PassOnEviction(((SessionDeadline, SessionDeadline))state!), (session, clock)))
        {
            result = await wire.Input.ReadAsync(clock.Token);
        }

        if (clock.Cause == DeadlineCause.Evicted)
        {
            wire.Input.AdvanceTo(result.Buffer.Start);
            throw new OperationCanceledException();
        }

        return (result.Buffer, result.IsCompleted);
    }

    /// <summary>Reads one BDAT chunk and drops it. Returns false if the client left.</summary>
    public static async ValueTask<bool> SkipChunkAsync(ProtocolConnection wire, long size, SessionDeadline session, RelayServices services)
    {
        using var clock = new SessionDeadline(services.Deadlines, services.Settings.Limits.RelayMessage, CancellationToken.None, CancellationToken.None);
        while (size > 0)
        {
            var (buffer, isCompleted) = await ReadAsync(wire, clock, session, services.Settings.Limits);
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

    private static void PassOnEviction((SessionDeadline Session, SessionDeadline Clock) deadlines)
    {
        if (deadlines.Session.IsEvicted)
        {
            deadlines.Clock.Cancel(DeadlineCause.Evicted);
        }
    }
}
