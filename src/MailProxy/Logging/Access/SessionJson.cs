using System.Buffers;
using MailProxy.Proxy.Sessions;

namespace MailProxy.Logging.Access;

/// <summary>Writes a session as a JSON object. docs/telemetry.md lists its properties.</summary>
/// <param name="hash">Turns users' names into hashes; null to write the names as they are.</param>
internal sealed class SessionJson(string node, UserNameHash? hash)
{
    // The maximum length of an address in characters. The longest case is an IPv6 address with the name of its network interface.
    private const int LongestAddress = 80;

    private static readonly byte[][] PhaseStarts = [.. Enum.GetNames<SessionPhase>().Select(name => Encoding.UTF8.GetBytes($"\"{name}\":"))];

    // The start of each line: its time, and the node's name.
    private readonly byte[] _start = Encoding.UTF8.GetBytes($"{{\"time\":\"2026-12-24T12:00:00.000Z\",\"node\":\"{JsonEncodedText.Encode(node)}\"");
    private long _second = -1;
    private (IPEndPoint? EndPoint, string Text) _local = (null, "");

    /// <summary>Adds a session to a batch.</summary>
    public void Write(AccessBatch batch, SessionRecord session, DateTimeOffset at)
    {
        var user = Hidden(session.User);
        Begin(batch.Text, at);
        Write(batch.Text, session, user);
        batch.Text.Write("}"u8);
        batch.Add(at, session.Id, user ?? "");
    }

    /// <summary>Adds a line that is not about a session.</summary>
    public void Write(AccessBatch batch, string message, DateTimeOffset at)
    {
        Begin(batch.Text, at);
        batch.Text.WriteText(",\"message\":"u8, message);
        batch.Text.Write("}"u8);
        batch.Add(at, "", "");
    }

    private void Begin(IBufferWriter<byte> output, DateTimeOffset at)
    {
        var second = at.ToUnixTimeSeconds();
        var time = _start.AsSpan("{\"time\":\"".Length);
        if (second != _second)
        {
            // The date is formatted only when the second changes. Thousands of lines share a second, and formatting a date takes as long as writing half a
            // line.
            _second = second;
            at.UtcDateTime.TryFormat(time, out _, "yyyy-MM-ddTHH:mm:ss.000Z", CultureInfo.InvariantCulture);
        }

        JsonProperties.WriteThousandths(time["2026-12-24T12:00:00.".Length..], at.Millisecond);
        output.Write(_start);
    }

    private void Write(IBufferWriter<byte> output, SessionRecord session, string? user)
    {
        output.WriteText(",\"session\":"u8, session.Id);
        output.WriteText(",\"protocol\":"u8, session.Listener);
        WriteAddress(output, session.Client?.Address);
        output.WriteNumber(",\"clientPort\":"u8, session.Client?.Port ?? 0);
        output.WriteIfAny(",\"local\":"u8, TextOf(session.Local));
        output.WriteIfAny(",\"user\":"u8, user);
        output.WriteIfAny(",\"master\":"u8, Hidden(session.Master));
        output.WriteIfAny(",\"mechanism\":"u8, session.Mechanism);
        output.WriteIfAny(",\"store\":"u8, session.Store);
        output.WriteIfAny(",\"server\":"u8, session.Server);
        output.WriteIfAny(",\"why\":"u8, Without(session, session.Why));
        output.WriteIfAny(",\"error\":"u8, session.Failure);
        if (hash is null)
        {
            // The detail often contains the user name that the client sent. So the detail is left out if names are hashed.
            output.WriteIfAny(",\"errorDetail\":"u8, session.FailureDetail);
        }

        output.WriteNumber(",\"failedLogins\":"u8, session.FailedLogins);
        output.WriteIfAny(",\"endedBy\":"u8, Without(session, session.EndedBy));
        output.WriteText(",\"tls\":"u8, session.Tls);
        output.WriteNumber(",\"bytesIn\":"u8, session.BytesIn);
        output.WriteNumber(",\"bytesOut\":"u8, session.BytesOut);
        output.WriteNumber(",\"messages\":"u8, session.Messages);
        output.WriteSeconds(",\"seconds\":"u8, session.Elapsed);
        output.Write(",\"phases\":{"u8);
        for (var index = 0; index < session.Phases.Count; index++)
        {
            if (index > 0)
            {
                output.Write(","u8);
            }

            output.WriteSeconds(PhaseStarts[(int)session.Phases[index].Phase], session.Phases[index].Time);
        }

        output.Write("}"u8);
    }

    private static void WriteAddress(IBufferWriter<byte> output, IPAddress? value)
    {
        Span<char> text = stackalloc char[LongestAddress];
        if (value?.TryFormat(text, out var length) == true)
        {
            output.WriteText(",\"client\":"u8, text[..length]);
        }
    }

    // The text of the last local address is cached, because most clients connect to the same address of this node.
    private string TextOf(IPEndPoint? local)
    {
        if (local is not null && !local.Equals(_local.EndPoint))
        {
            _local = (local, local.ToString());
        }

        return local is null ? "" : _local.Text;
    }

    private string? Hidden(string? name) => name is null || hash is null ? name : hash.Of(name);

    // Replaces the user's name in a text by its hash. If the user is pinned to a store, the text names the pin's key in Consul, and that key contains the
    // user's name.
    private string? Without(SessionRecord session, string? text) =>
        hash is null || string.IsNullOrEmpty(session.User) ? text : text?.Replace(session.User, hash.Of(session.User), StringComparison.OrdinalIgnoreCase);
}
