using System.Threading.Channels;

namespace MailProxy.Proxy.Transcripts;

/// <summary>Passes the lines of the watched logins to an operator.</summary>
/// <param name="isUser">Returns true if a name belongs to the watched user. Pass null to watch all users.</param>
/// <param name="client">The network of the watched clients. Pass null to watch all clients.</param>
public sealed class LoginWatch(Func<string, bool>? isUser, IPNetwork? client, Action<LoginWatch> end) : IDisposable
{
    // The maximum number of queued lines. If the operator reads too slowly, further lines are dropped, so that logins never have to wait.
    private const int MostWaiting = 10_000;

    private readonly Channel<TranscriptLine> _lines = Channel.CreateBounded<TranscriptLine>(
        new BoundedChannelOptions(MostWaiting) { FullMode = BoundedChannelFullMode.DropWrite });

    public ChannelReader<TranscriptLine> Lines => _lines.Reader;

    internal bool WantsAllUsers => isUser is null;

    internal bool MayWant(IPEndPoint? from) => client is not { } network || (from is not null && network.Contains(from.Address));

    internal bool Wants(string user) => isUser is null || isUser(user);

    internal void Tell(in TranscriptLine line) => _lines.Writer.TryWrite(line);

    public void Dispose()
    {
        end(this);
        _lines.Writer.TryComplete();
    }
}
