using System.Net.Sockets;

namespace MailProxy.Store.Pairs;

/// <summary>A waiting node's contact with the other node. It answers that node's questions, asks its own, and follows that node if it serves.</summary>
internal sealed class OtherNode : IAsyncDisposable
{
    private readonly StoreParts _parts;
    private readonly PairPartner _partner;
    private readonly Action<string, LogLevel> _tell;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _answering;

    // The last term of the serving node when an operator had to choose. Nothing can change until that node begins a term with another number.
    private ulong? _undecidedIn;

    public OtherNode(StoreParts parts, PairPartner partner, Socket listener, Action<string, LogLevel> tell)
    {
        (_parts, _partner, _tell) = (parts, partner, tell);
        _answering = AnswerAsync(listener);
    }

    private PairHello Own => new(_partner.Name, NodeState.Waiting, NodeData.Of(_parts));

    /// <summary>Looks for the other node. If it serves, this node is its standby until the connection ends.</summary>
    /// <exception cref="StoreUnusableException">This node cannot be the other node's standby.</exception>
    public async Task<Meeting> MeetAsync(PairRecord? record, CancellationToken stop)
    {
        var met = Meeting.Nobody;
        var addresses = new[] { record?.Serving, record?.Standby, _partner.Other }.Select(PairPartner.AddressOf).Distinct()
            .Except([null, (_partner.Network.Host, _partner.Network.Port)]);
        foreach ((var host, var port) in addresses.Select(address => address!.Value))
        {
            try
            {
                var next = await MeetAsync(host, port, record, stop);
                met = next.Hello!.State != NodeState.Waiting || met.Hello is null ? next with { Problem = met.Problem } : met;
            }
            catch (Exception error) when (PairWire.IsEnd(error))
            {
                met = met with { Problem = met.Problem ?? error.Message };
            }

            stop.ThrowIfCancellationRequested();
            if (met.Hello is { State: not NodeState.Waiting })
            {
                break;
            }
        }

        return met;
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _answering;
        _stop.Dispose();
    }

    private async Task<Meeting> MeetAsync(string host, int port, PairRecord? record, CancellationToken stop)
    {
        using var wire = await OwnThread.RunAsync(() => _partner.Network.Connect(host, port));
        await using var abort = stop.Register(wire.Dispose);
        wire.SendHello(Own with { TakesDeletions = true });
        wire.StartHeartbeat(() => true);
        var hello = await OwnThread.RunAsync(wire.ReadHello);
        if (hello.State != NodeState.Serving || hello.Data.LastTerm == _undecidedIn)
        {
            _partner.Meet(hello.Name);
            return new(hello);
        }

        try
        {
            if (await new StandbyJoin(_parts, wire, hello).RunAsync(stop) is not { } copy)
            {
                _undecidedIn = hello.Data.LastTerm;
                _tell(WaitingNode.Undecided(_partner.Name, hello.Name), LogLevel.Error);
                return new(hello);
            }

            _partner.Meet(hello.Name);
            _partner.Remember(isServing: false);
            if (record?.Serving == hello.Name && record.Term == hello.Data.LastTerm)
            {
                _partner.Accept(record);
            }

            _tell($"This node is the standby of {hello.Name}", LogLevel.Information);
            var follower = new StandbyFollower(_parts, copy, wire);
            await OwnThread.RunAsync(follower.Run);
            return new(hello, FollowedUntil: follower.IsCaughtUp ? TimeProvider.System.GetTimestamp() : null);
        }
        catch (Exception error) when (PairWire.IsEnd(error))
        {
            return new(hello);
        }
        catch (Exception error) when (error is StoreFaultException or DatabaseException)
        {
            throw new StoreUnusableException($"This standby stops: {error.Message} If its files are damaged, run mailproxy store repair.", error);
        }
    }

    private async Task AnswerAsync(Socket listener)
    {
        List<Task> answers = [];
        while (!_stop.IsCancellationRequested)
        {
            try
            {
                var socket = await listener.AcceptAsync(_stop.Token);
                answers.RemoveAll(answer => answer.IsCompleted);
                answers.Add(OwnThread.RunAsync(() => Answer(socket)));
            }
            catch (Exception error) when (error is SocketException or OperationCanceledException)
            {
                await Task.Delay(TimeSpan.FromSeconds(1), _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }

        await Task.WhenAll(answers);
    }

    private void Answer(Socket socket)
    {
        try
        {
            using var abort = _stop.Token.Register(socket.Dispose);
            using var wire = _partner.Network.Admit(socket);
            var hello = wire.ReadHello();
            wire.SendHello(Own);
            _partner.Meet(hello.Name);
        }
        catch (Exception error) when (PairWire.IsEnd(error) || error is StoreFaultException or DatabaseException)
        {
            _parts.Logger.LogDebug("Another node got no answer: {Problem}", error.Message);
        }
    }
}

/// <param name="Hello">What the other node has said, or null if it was not reached.</param>
/// <param name="FollowedUntil">The timestamp at which this node's connection ended, if it had caught up as the standby.</param>
/// <param name="Problem">Why a node was not reached.</param>
internal sealed record Meeting(PairHello? Hello, long? FollowedUntil = null, string? Problem = null)
{
    public static Meeting Nobody { get; } = new(Hello: null);
}
