using System.Net.Sockets;
using System.Runtime.CompilerServices;

namespace MailProxy.Store.Engine.Transfer;

/// <summary>
/// Exports and imports mail through the control socket of a store in another process (<see cref="DeskServer"/>). Each object can make one request.
/// </summary>
public sealed class DeskClient : IMailDesk
{
    private readonly NetworkStream _stream;

    private DeskClient(Socket socket) => _stream = new(socket, ownsSocket: true);

    /// <summary>Connects to the store. Returns null if no store runs in this data folder, or if the process has no permission to connect.</summary>
    public static async Task<DeskClient?> TryConnectAsync(string data, CancellationToken stop)
    {
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(new StoreFolders(data).Control), stop);
            return new(socket);
        }
        catch (Exception error) when (error is SocketException or ArgumentException)
        {
            socket.Dispose();
            return null;
        }
    }

    public async IAsyncEnumerable<MailItem> ReadAsync(MailRequest request, [EnumeratorCancellation] CancellationToken stop)
    {
        await AskAsync(request, stop);
        await foreach (var item in MailTar.ReadAsync(new BufferedStream(_stream, 64 * 1024), null, Array.MaxLength, stop))
        {
            yield return item;
        }
    }

    public Task ImportAsync(IAsyncEnumerable<MailItem> items, TransferCounts counts, CancellationToken stop) =>
        SendAsync(MailRequestKind.Import, items, counts, stop);

    public Task HealAsync(IAsyncEnumerable<MailItem> items, TransferCounts counts, CancellationToken stop) =>
        SendAsync(MailRequestKind.Heal, items, counts, stop);

    public ValueTask DisposeAsync() => _stream.DisposeAsync();

    private async Task SendAsync(MailRequestKind kind, IAsyncEnumerable<MailItem> items, TransferCounts counts, CancellationToken stop)
    {
        await AskAsync(new(kind), stop);
        try
        {
            var output = new BufferedStream(_stream, 64 * 1024);
            await MailTar.WriteAsync(items, output, counts, stop);
            await output.FlushAsync(stop);
        }
        catch (IOException error) when (error.InnerException is SocketException)
        {
            // The store has stopped reading. Its response, which is read below, gives the reason.
        }

        await MailTar.ReadAsync(_stream, TakeCounts, maxOctets: 0, stop).CountAsync(counts.TryNote, stop);

        void TakeCounts(TransferCounts own) => counts.TryNote(new ProgressItem(own));
    }

    private ValueTask AskAsync(MailRequest request, CancellationToken stop) =>
        _stream.WriteAsync((byte[])[.. JsonSerializer.SerializeToUtf8Bytes(request, TransferJson.Default.MailRequest), (byte)'\n'], stop);
}
