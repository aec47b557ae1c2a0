using System.IO.Pipelines;
using System.Net.Sockets;

namespace MailProxy.Store.Engine.Filters;

/// <summary>Sends one message for one recipient to the SMTP relay (RFC 5321).</summary>
internal sealed class SmtpSender(PipeReader input, PipeWriter output, CancellationToken stop)
{
    private const int ReplyLimit = 16 * 1024;

    /// <summary>Returns null if the relay has accepted the message, otherwise an error text. Both addresses must be valid.</summary>
    /// <param name="head">The first octets of the message. The unread part of <paramref name="content"/> is sent after them.</param>
    public static async Task<string?> SendAsync(SieveOptions options, string from, string to, byte[] head, Stream content, CancellationToken stop)
    {
        try
        {
            using var socket = await Dialer.ConnectAsync(options.RelayHost, options.RelayPort, stop);
            await using var stream = new NetworkStream(socket);
            var own = ((IPEndPoint)socket.LocalEndPoint!).Address;
            var name = own.IsIPv4MappedToIPv6 || own.AddressFamily == AddressFamily.InterNetwork ? $"[{own.MapToIPv4()}]" : $"[IPv6:{own}]";
            await new SmtpSender(PipeReader.Create(stream), PipeWriter.Create(stream), stop).SendAsync(name, from, to, head, content);
            return null;
        }
        catch (Exception error) when (error is IOException or SocketException or OperationCanceledException)
        {
            return error is OperationCanceledException ? "The relay did not answer in time." : error.Message;
        }
    }

    private async Task SendAsync(string name, string from, string to, byte[] head, Stream content)
    {
        await ExpectAsync(2);
        var offers = (await AskAsync($"EHLO {name}", 2)).Lines;
        var body = offers.Contains("8BITMIME", StringComparer.OrdinalIgnoreCase) ? " BODY=8BITMIME" : "";
        await AskAsync($"MAIL FROM:<{from}>{body}{(Ascii.IsValid(from + to) ? "" : " SMTPUTF8")}", 2);
        await AskAsync($"RCPT TO:<{to}>", 2);
        await AskAsync("DATA", 3);
        var dots = new DotWriter();
        dots.Write(head, output);
        var buffer = new byte[32 * 1024];
        while (await content.ReadAsync(buffer, stop) is > 0 and var read)
        {
            dots.Write(buffer.AsSpan(0, read), output);
            await output.FlushAsync(stop);
        }

        dots.End(output);
        await ExpectAsync(2);
        try
        {
            await AskAsync("QUIT", 2);
        }
        catch (Exception error) when (error is IOException or OperationCanceledException)
        {
            // A failed QUIT does not matter, because the relay has already accepted the message.
            return;
        }
    }

    private Task<SmtpReply> AskAsync(string command, int wantedClass)
    {
        Encoding.UTF8.GetBytes(command + "\r\n", output);
        return ExpectAsync(wantedClass);
    }

    private async Task<SmtpReply> ExpectAsync(int wantedClass)
    {
        await output.FlushAsync(stop);
        while (true)
        {
            var result = await input.ReadAsync(stop);
            switch (SmtpReply.TryRead(result.Buffer, ReplyLimit, out var reply, out var end))
            {
                case ReadStatus.Done:
                    input.AdvanceTo(end);
                    return reply!.Code / 100 == wantedClass
                        ? reply : throw new IOException($"The relay said {reply.Code} {Sieve.SieveException.Show(reply.Lines[0])}.");
                case ReadStatus.NeedMore when !result.IsCompleted:
                    input.AdvanceTo(result.Buffer.Start, result.Buffer.End);
                    break;
                default:
                    throw new IOException("The relay gave no valid reply.");
            }
        }
    }
}
