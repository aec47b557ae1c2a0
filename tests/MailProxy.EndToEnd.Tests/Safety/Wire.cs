using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using MailProxy.Testing;

namespace MailProxy.EndToEnd.Tests.Safety;

/// <summary>One end of a connection that carries lines. Each character is one octet.</summary>
internal sealed class Wire : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private static readonly SslStreamCertificateContext Certificate =
        SslStreamCertificateContext.Create(TestAuthority.Shared.Server(), null, offline: true);

    private readonly Socket _socket;
    private readonly Stream _stream;
    private readonly StringBuilder _heard = new();
    private StreamReader? _reader;

    private Wire(Socket socket, bool hasTls)
    {
        // A reset leaves no port in TIME_WAIT. The long form would use up all ports.
        (socket.LingerState, socket.NoDelay) = (new(true, 0), true);
        _socket = socket;
        _stream = hasTls ? new SslStream(new NetworkStream(socket)) : new NetworkStream(socket);
    }

    /// <summary>All lines that were read.</summary>
    public string Heard => _heard.ToString();

    public static async Task<Wire> ConnectAsync(int port, bool hasTls, X509Certificate2? certificate = null)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(IPAddress.Loopback, port);
        var wire = new Wire(socket, hasTls);
        if (wire._stream is SslStream tls)
        {
            await tls.AuthenticateAsClientAsync(new SslClientAuthenticationOptions
            {
                TargetHost = "localhost",
                RemoteCertificateValidationCallback = (_, shown, _, _) => Certificate.TargetCertificate.Equals(shown),
                CertificateChainPolicy = new() { TrustMode = X509ChainTrustMode.CustomRootTrust },
                ClientCertificateContext = certificate is null
                    ? null : SslStreamCertificateContext.Create(certificate, null, offline: true),
                AllowTlsResume = false,
            });
        }

        return wire;
    }

    public static async Task<Wire> AcceptAsync(Socket socket, bool hasTls)
    {
        var wire = new Wire(socket, hasTls);
        if (wire._stream is SslStream tls)
        {
            var options = new SslServerAuthenticationOptions { ServerCertificateContext = Certificate };
            await tls.AuthenticateAsServerAsync(options);
        }

        return wire;
    }

    public static string Encode(string text) => Convert.ToBase64String(Encoding.Latin1.GetBytes(text));

    public static string Decode(string base64) => Encoding.Latin1.GetString(Convert.FromBase64String(base64));

    /// <exception cref="IOException">The peer has closed the connection.</exception>
    public async Task<string> ReadAsync()
    {
        _reader ??= new StreamReader(_stream, Encoding.Latin1);
        var line = await _reader.ReadLineAsync().WaitAsync(Patience) ?? throw new EndOfStreamException();
        _heard.AppendLine(line);
        return line;
    }

    /// <summary>Returns the first line that fulfils the condition.</summary>
    public async Task<string> ReadAsync(Func<string, bool> isLast)
    {
        var line = await ReadAsync();
        return isLast(line) ? line : await ReadAsync(isLast);
    }

    /// <summary>Returns the lines before the given one.</summary>
    public async Task<List<string>> ReadUpToAsync(string end)
    {
        List<string> lines = [];
        while (await ReadAsync() is var line && line != end)
        {
            lines.Add(line);
        }

        return lines;
    }

    public async Task SendAsync(params string[] lines) =>
        await _stream.WriteAsync(Encoding.Latin1.GetBytes(string.Join("\r\n", lines) + "\r\n"));

    public void Dispose()
    {
        _socket.Dispose();
        _reader?.Dispose();
        _stream.Dispose();
    }
}
