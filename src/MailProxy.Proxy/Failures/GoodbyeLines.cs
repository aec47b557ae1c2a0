using System.Collections.Frozen;

namespace MailProxy.Proxy.Failures;

/// <summary>The last line that a client gets before its connection is closed, for each protocol and failure.</summary>
internal static class GoodbyeLines
{
    // The time that a client has to read its last line before the connection is closed.
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(5);

    private static readonly FrozenDictionary<(MailProtocol, ProxyFailure), byte[]> Lines =
        Enum.GetValues<MailProtocol>()
            .SelectMany(protocol => Enum.GetValues<ProxyFailure>(), (protocol, failure) => (protocol, failure))
            .ToFrozenDictionary(key => key, key => Encoding.ASCII.GetBytes(LineOf(key.protocol, FailureTable.Of(key.failure))));

    public static ReadOnlyMemory<byte> Of(MailProtocol protocol, ProxyFailure failure) => Lines[(protocol, failure)];

    /// <summary>Sends the client its last line. A client that has left, or whose TLS handshake failed, gets nothing.</summary>
    public static async ValueTask SendAsync(SessionContext session, ProxyFailure failure, TimeProvider time)
    {
        if (failure is not (ProxyFailure.ClientLeft or ProxyFailure.ClientTlsFailed))
        {
            using var limit = new CancellationTokenSource(Limit, time);
            await new ProtocolConnection(session.Connection).Write(Of(session.Listener.Protocol!.Value, failure).Span).FlushAsync(limit.Token);
        }
    }

    /// <summary>Tells a client why it gets no greeting. Throws <see cref="IOException"/> when the client has closed the connection.</summary>
    public static Task RefuseAsync(ConnectionContext connection, MailProtocol protocol, ProxyFailure failure) =>
        connection.Transport.Output.WriteAsync(Of(protocol, failure)).AsTask();

    private static string LineOf(MailProtocol protocol, FailureRow row) => protocol switch
    {
        MailProtocol.Imap => $"* BYE {row.Imap} {row.Text}\r\n",
        MailProtocol.Pop3 => $"-ERR {row.Pop3} {row.Text}\r\n",
        MailProtocol.Sieve => $"BYE {row.Sieve}\"{row.Text}\"\r\n",
        _ => $"{row.SmtpAuth} {row.Text}\r\n",
    };
}
