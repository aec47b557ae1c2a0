using System.Buffers;
using MailProxy.Protocols;
using MailProxy.Protocols.Imap;

namespace MailProxy.StoreReading;

/// <summary>Sends IMAP commands to a store after the login, one at a time.</summary>
internal sealed class ImapClient(ConnectionContext connection, TimeProvider time) : IAsyncDisposable
{
    private const int MaxResponse = 1024 * 1024;

    // A store may have to index a large folder before it answers.
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan LogoutLimit = TimeSpan.FromSeconds(5);

    /// <summary>Writes a folder's name, which has one character for each octet, as a quoted string.</summary>
    public static string Quote(string name) => name.AsSpan().ContainsAny('\r', '\n')
        ? throw new MoveException("the name of a folder has a line break")
        : $"\"{name.Replace(@"\", @"\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal)}\"";

    /// <summary>Runs a command, and returns its tagged response.</summary>
    /// <param name="kind">The data responses to pass to <paramref name="take"/>, such as <c>LIST</c>. It gets the items after that word.</param>
    /// <exception cref="MoveException">The store did not answer, or not by the grammar.</exception>
    public async Task<ImapResponse> RunAsync(string command, string kind, Action<ImapData[]> take, CancellationToken cancellationToken)
    {
        using var silence = new CancellationTokenSource(Patience, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(silence.Token, cancellationToken);
        try
        {
            await connection.Transport.Output.WriteAsync(Encoding.Latin1.GetBytes($"M {command}\r\n"), either.Token);
            while (true)
            {
                var (response, octets) = await ReadAsync(either.Token);
                silence.CancelAfter(Patience);
                if (response.Kind == ImapResponseKind.Tagged)
                {
                    return response;
                }

                var words = response.Text.Split(' ', 3);
                var at = words[0].All(char.IsAsciiDigit) ? 1 : 0;
                if (response.Status.Length == 0 && kind.Equals(words.ElementAtOrDefault(at), StringComparison.OrdinalIgnoreCase))
                {
                    var data = ImapData.Parse(octets.AsSpan(..^2)) ?? throw new IOException($"the store sent a malformed {kind} response");
                    take([.. data.Items.Skip(at + 2)]);
                }
            }
        }
        catch (OperationCanceledException) when (silence.IsCancellationRequested)
        {
            throw new MoveException($"the store did not answer for {Patience.TotalSeconds:0} s");
        }
        catch (Exception exception) when (exception is IOException or SocketException or ConnectionAbortedException)
        {
            throw new MoveException(exception.Message, exception);
        }
    }

    public Task<ImapResponse> RunAsync(string command, CancellationToken cancellationToken) => RunAsync(command, "", _ => { }, cancellationToken);

    public async ValueTask DisposeAsync()
    {
        // The answer is awaited, so that the store has closed the folders before a copy begins. A store that has gone needs no goodbye.
        using var limit = new CancellationTokenSource(LogoutLimit, time);
        await ((Task)RunAsync("LOGOUT", limit.Token)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        connection.Abort();
        await connection.DisposeAsync();
    }

    private async Task<(ImapResponse Response, byte[] Octets)> ReadAsync(CancellationToken cancellationToken)
    {
        var input = connection.Transport.Input;
        while (true)
        {
            var read = await input.ReadAsync(cancellationToken);
            var status = ImapResponseReader.TryRead(read.Buffer, MaxResponse, out var response, out var end);
            if (status == ReadStatus.Done)
            {
                var octets = read.Buffer.Slice(0, end).ToArray();
                input.AdvanceTo(end);
                return (response!, octets);
            }

            input.AdvanceTo(read.Buffer.Start, read.Buffer.End);
            if (status != ReadStatus.NeedMore || read.IsCompleted)
            {
                throw new IOException(status == ReadStatus.NeedMore ? "the store closed the connection" : "the store sent a malformed response");
            }
        }
    }
}
