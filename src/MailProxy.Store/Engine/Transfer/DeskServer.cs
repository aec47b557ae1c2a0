using System.Net.Sockets;

namespace MailProxy.Store.Engine.Transfer;

/// <summary>
/// Offers a running store's desk at the Unix socket <c>control</c> in its data folder. Only the store's own user and root can connect. A request is a line of
/// JSON. Mail goes in both directions as <see cref="MailTar"/>.
/// </summary>
public sealed class DeskServer : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly MailDesk _desk;
    private readonly ILogger _logger;
    private readonly Socket _listener;
    private readonly Task _accepting;

    private DeskServer(StoreEngine engine, Socket listener)
    {
        (_desk, _logger, _listener) = (new(engine, ownsEngine: false), engine.Parts.Base.Logger, listener);
        _accepting = AcceptAsync();
    }

    /// <summary>Returns null if the system has no such sockets, or if the folder's path is too long for one. Commands then need a stopped store.</summary>
    public static DeskServer? TryStart(StoreEngine engine)
    {
        if (OperatingSystem.IsWindows())
        {
            return null;
        }

        var path = engine.Parts.Base.Folders.Control;
        var listener = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            // Nobody can connect before the socket listens, so there is no moment with wider rights.
            File.Delete(path);
            listener.Bind(new UnixDomainSocketEndPoint(path));
            File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite);
            listener.Listen();
            return new(engine, listener);
        }
        catch (Exception error) when (error is SocketException or IOException or ArgumentException)
        {
            listener.Dispose();
            engine.Parts.Base.Logger.LogInformation(
                "{Path} cannot be made, so backups need a stopped store: {Problem}", path, error.Message.ReplaceLineEndings(" "));
            return null;
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _accepting;
        _listener.Dispose();
        _stop.Dispose();
    }

    private async Task AcceptAsync()
    {
        List<Task> running = [];
        while (!_stop.IsCancellationRequested)
        {
            try
            {
                var socket = await _listener.AcceptAsync(_stop.Token);
                running.RemoveAll(task => task.IsCompleted);
                running.Add(Task.Run(() => ServeAsync(socket)));
            }
            catch (Exception error) when (error is SocketException or OperationCanceledException)
            {
                await Task.Delay(TimeSpan.FromSeconds(1), _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }

        await Task.WhenAll(running);
    }

    private async Task ServeAsync(Socket socket)
    {
        await using var stream = new NetworkStream(socket, ownsSocket: true);
        try
        {
            var input = new BufferedStream(stream, 64 * 1024);
            List<byte> line = [];
            for (var octet = new byte[1]; octet[0] != '\n'; line.Add(octet[0]))
            {
                await input.ReadExactlyAsync(octet, _stop.Token);
            }

            var request = JsonSerializer.Deserialize(line.ToArray(), TransferJson.Default.MailRequest)!;
            _logger.LogInformation("An operator's command asks for {Kind} of {User}", request.Kind, request.User?.ReplaceLineEndings(" ") ?? "any user");
            var output = new BufferedStream(stream, 64 * 1024);
            await MailTar.WriteAsync(AnswerAsync(request, input), output, new(), _stop.Token);
            await output.FlushAsync(_stop.Token);
        }
        catch (Exception error)
        {
            _logger.LogInformation("An operator's command has ended early: {Problem}", error.Message);
        }
    }

    // A failure becomes the answer's last item.
    private async IAsyncEnumerable<MailItem> AnswerAsync(MailRequest request, Stream input)
    {
        await using var items = ItemsAsync(request, input).GetAsyncEnumerator(_stop.Token);
        for (MailItem? item = null; item is not EndItem;)
        {
            try
            {
                item = await items.MoveNextAsync() ? items.Current : new EndItem(new());
            }
            catch (Exception error) when (error is IOException or StoreFaultException)
            {
                item = new EndItem(new(), error.Message);
            }

            yield return item;
        }
    }

    private async IAsyncEnumerable<MailItem> ItemsAsync(MailRequest request, Stream input)
    {
        if (request.Kind == MailRequestKind.Import)
        {
            var counts = new TransferCounts();
            await _desk.ImportAsync(MailTar.ReadAsync(input, null, _desk.MaxMessageOctets, _stop.Token), counts, _stop.Token);
            yield return new EndItem(counts);
            yield break;
        }

        await foreach (var item in _desk.ReadAsync(request, _stop.Token))
        {
            yield return item;
        }
    }
}
