using System.Buffers;
using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Threading.Channels;
using MailProxy.Protocols;
using MailProxy.Protocols.Milter;
using Xunit;

namespace MailProxy.Proxy.Tests.Milter;

/// <summary>A milter on loopback that records what it receives, and answers as the test specifies.</summary>
internal sealed class ScriptedMilter : IAsyncDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly Channel<string> _seen = Channel.CreateUnbounded<string>();
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _accepting;

    public ScriptedMilter()
    {
        _listener.Start();
        _accepting = AcceptAsync();
    }

    /// <summary>The milter's address, for the proxy's configuration.</summary>
    public string Address => _listener.LocalEndpoint.ToString()!;

    /// <summary>The protocol steps that the milter skips or does not answer.</summary>
    public MilterSteps Steps { get; set; }

    /// <summary>The actions that the milter requests in the negotiation.</summary>
    public MilterActions Actions { get; set; } = (MilterActions)0xFF;

    /// <summary>
    /// The reply packets for each command letter. Each packet is a letter followed by its data. An empty array means no reply. The default is <c>c</c>
    /// (continue).
    /// </summary>
    public Dictionary<char, string[]> Answers { get; } = [];

    public string? RefusedRecipient { get; set; }

    /// <summary>The command after which the milter closes the connection.</summary>
    public char DiesOn { get; set; }

    /// <summary>The number of connections so far.</summary>
    public int Connections { get; private set; }

    /// <summary>Returns the next packet that the milter received, with "|" for each NUL. Macro packets are skipped.</summary>
    public async Task<string> SeeAsync() => await _seen.Reader.ReadAsync().AsTask().WaitAsync(Patience);

    /// <summary>Returns all packets up to and including this command.</summary>
    public async Task<IReadOnlyList<string>> SeeUntilAsync(char command)
    {
        var seen = new List<string>();
        do
        {
            seen.Add(await SeeAsync());
        }
        while (seen[^1][0] != command);
        return seen;
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _accepting;
        _listener.Stop();
        _listener.Dispose();
        _stop.Dispose();
    }

    private async Task AcceptAsync()
    {
        var serving = new List<Task>();
        try
        {
            while (true)
            {
                var socket = await _listener.AcceptSocketAsync(_stop.Token);
                Connections++;
                serving.Add(ServeAsync(socket));
            }
        }
        catch (Exception exception) when (exception is OperationCanceledException or SocketException or ObjectDisposedException)
        {
            await Task.WhenAll(serving);
        }
    }

    private async Task ServeAsync(Socket socket)
    {
        using var stream = new NetworkStream(socket, ownsSocket: true);
        var input = System.IO.Pipelines.PipeReader.Create(stream);
        try
        {
            while (true)
            {
                var result = await input.ReadAsync(_stop.Token);
                if (MilterPacket.TryRead(result.Buffer, 1_000_000, out var packet, out var end) != ReadStatus.Done)
                {
                    input.AdvanceTo(result.Buffer.Start, result.Buffer.End);
                    if (result.IsCompleted)
                    {
                        return;
                    }

                    continue;
                }

                input.AdvanceTo(end);
                if (!await AnswerAsync(stream, packet))
                {
                    return;
                }
            }
        }
        catch (Exception exception) when (exception is IOException or OperationCanceledException)
        {
            Assert.True(socket is not null);
        }
    }

    private async Task<bool> AnswerAsync(NetworkStream stream, MilterPacket packet)
    {
        var command = (char)packet.Code;
        if (command is 'D')
        {
            return true;
        }

        var output = new ArrayBufferWriter<byte>();
        if (command == 'O')
        {
            var data = new byte[12];
            BinaryPrimitives.WriteUInt32BigEndian(data, 6);
            BinaryPrimitives.WriteUInt32BigEndian(data.AsSpan(4), (uint)Actions);
            BinaryPrimitives.WriteUInt32BigEndian(data.AsSpan(8), (uint)Steps);
            MilterPacket.Write(output, (byte)'O', data);
            await stream.WriteAsync(output.WrittenMemory);
            return true;
        }

        await _seen.Writer.WriteAsync(command + Encoding.Latin1.GetString(packet.Data).Replace('\0', '|'));
        if (command == DiesOn)
        {
            return false;
        }

        var isRefused = command == 'R' && Encoding.Latin1.GetString(packet.Data) == $"<{RefusedRecipient}>\0";
        foreach (var answer in command is 'Q' or 'A' || IsSilent(command) ? [] : Answers.GetValueOrDefault(command, [isRefused ? "r" : "c"]))
        {
            MilterPacket.Write(output, (byte)answer[0], Encoding.Latin1.GetBytes(answer[1..]));
        }

        await stream.WriteAsync(output.WrittenMemory);
        return command != 'Q';
    }

    private bool IsSilent(char command) => command switch
    {
        'L' => Steps.HasFlag(MilterSteps.SilentHeaders),
        'B' => Steps.HasFlag(MilterSteps.SilentBody),
        _ => false,
    };
}
