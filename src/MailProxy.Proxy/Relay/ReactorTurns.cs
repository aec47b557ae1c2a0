namespace MailProxy.Proxy.Relay;

/// <summary>Lets the reactor serve its other connections during a session's long loops over recipients and members.</summary>
internal sealed class ReactorTurns(ConnectionContext connection)
{
    private const int PerTurn = 128;

    private int _done;

    /// <summary>Await this after each step of such a loop. It completes at once for the few steps of a usual message.</summary>
    public ValueTask CountAsync(int steps = 1)
    {
        _done += steps;
        if (_done < PerTurn)
        {
            return ValueTask.CompletedTask;
        }

        _done = 0;
        return connection.TakeTurnAsync();
    }
}
