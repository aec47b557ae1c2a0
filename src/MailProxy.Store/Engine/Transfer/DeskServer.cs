using System.Net.Sockets;

namespace MailProxy.Store.Engine.Transfer;

/// <summary>
/// Serves export and import requests for a running store, on the Unix socket <c>control</c> in its data folder. Only the store's system account and root can
/// connect. A request is a line of JSON. Mail is sent in both directions in the format of <see cref="MailTar"/>.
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
        (_desk, _logger, _listener) = (new(engine, ownsEngine: false), engine.Parts.Logger, listener);
        _accepting = AcceptAsync();
    }

    /// <summary>
    /// Starts the server. Returns null on Windows, or if the socket cannot be created, for example because its path is too long. Without this server, export
    /// and import commands work only while the store is stopped.
    /// </summary>
    public static DeskServer? TryStart(StoreEngine engine)
    {
        if (OperatingSystem.IsWindows())
        {
            return null;
        }

        var path = engine.Parts.Folders.Control;
        var listener = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            // The socket's permissions are set before Listen. Nobody can connect earlier, so there is no race.
            File.Delete(path);
            listener.Bind(new UnixDomainSocketEndPoint(path));
            File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite);
            listener.Listen();
            return new(engine, listener);
        }
        catch (Exception error) when (error is SocketException or IOException or ArgumentException)
        {
            listener.Dispose();
            engine.Parts.Logger.LogInformation(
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
        List<byte> line = [];
        try
        {
            var input = new BufferedStream(stream, 64 * 1024);
            for (var octet = new byte[1]; octet[0] != '\n'; line.Add(octet[0]))
            {
                await input.ReadExactlyAsync(octet, _stop.Token);
            }

            var request = JsonSerializer.Deserialize(line.ToArray(), TransferJson.Default.MailRequest)!;
            _logger.LogInformation("An operator's command asks for {Kind} of {User}", request.Kind, request.User?.ReplaceLineEndings(" ") ?? "any user");

            // Progress must not wait in a buffer.
            var output = request.Kind is MailRequestKind.Verify or MailRequestKind.PutBack or MailRequestKind.RebuildArchive
                ? stream : (Stream)new BufferedStream(stream, 64 * 1024);
            await MailTar.WriteAsync(AnswerAsync(request, input), output, new(), _stop.Token);
            await output.FlushAsync(_stop.Token);
        }
        catch (Exception error)
        {
            // A command that sends nothing has only looked whether the store runs.
            _logger.Log(line.Count == 0 ? LogLevel.Debug : LogLevel.Information, "An operator's command has ended early: {Problem}", error.Message);
        }
    }

    // An error is reported as the last item of the response.
    private async IAsyncEnumerable<MailItem> AnswerAsync(MailRequest request, Stream input)
    {
        await using var items = ItemsAsync(request, input).GetAsyncEnumerator(_stop.Token);
        for (MailItem? item = null; item is not EndItem;)
        {
            try
            {
                item = await items.MoveNextAsync() ? items.Current : new EndItem(new());
            }
            catch (Exception error) when (error is IOException or StoreFaultException or DatabaseException or UnauthorizedAccessException)
            {
                item = new EndItem(new(), error is DatabaseException { IsDamage: true }
                    ? $"{error.Message}. Stop the store, and run mailproxy store repair." : error.Message);
            }

            yield return item;
        }
    }

    private async IAsyncEnumerable<MailItem> ItemsAsync(MailRequest request, Stream input)
    {
        if (request.Kind is MailRequestKind.Import or MailRequestKind.Heal)
        {
            var counts = new TransferCounts();
            var items = MailTar.ReadAsync(input, null, _desk.MaxMessageOctets, _stop.Token);
            await (request.Kind == MailRequestKind.Heal ? _desk.HealAsync(items, counts, _stop.Token) : _desk.ImportAsync(items, counts, _stop.Token));
            foreach (var item in counts.ToItems())
            {
                yield return item;
            }

            yield return new EndItem(counts.Totals());
            yield break;
        }

        await foreach (var item in _desk.ReadAsync(request, _stop.Token))
        {
            yield return item;
        }
    }
}
