namespace MailProxy.Nodes;

/// <summary>
/// The parts of a node. They start in the order in which they were added, and are disposed in the reverse order, also after a failed start. So add each part
/// after those that it uses.
/// </summary>
public sealed class NodeParts : IAsyncDisposable
{
    private readonly List<(Func<CancellationToken, Task> Run, bool IsEarly)> _starts = [];
    private readonly Stack<Func<ValueTask>> _ends = new();

    /// <summary>Takes over a part, and returns it. A part that is null is skipped.</summary>
    /// <param name="isEarly">True to start the part before all that are not early.</param>
    public T Add<T>(T part, Func<T, CancellationToken, Task>? start = null, bool isEarly = false)
    {
        if (part is not null)
        {
            _ends.Push(() => DisposeAsync(part));
            if (start is not null)
            {
                _starts.Add((stop => start(part, stop), isEarly));
            }
        }

        return part;
    }

    /// <summary>Like the other overload, for a part whose start waits for nothing.</summary>
    public T Add<T>(T part, Action<T> start) => Add(part, (_, _) =>
    {
        start(part);
        return Task.CompletedTask;
    });

    /// <summary>Adds a step that runs before the parts are disposed that were added so far.</summary>
    public void AtEnd(Func<ValueTask> step) => _ends.Push(step);

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        foreach (var (run, _) in _starts.OrderByDescending(start => start.IsEarly))
        {
            await run(cancellationToken);
        }
    }

    /// <summary>Disposes every part once, even if one of them throws.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_ends.TryPop(out var end))
        {
            try
            {
                await end();
            }
            finally
            {
                await DisposeAsync();
            }
        }
    }

    private static ValueTask DisposeAsync(object part)
    {
        if (part is IAsyncDisposable asynchronous)
        {
            return asynchronous.DisposeAsync();
        }

        (part as IDisposable)?.Dispose();
        return ValueTask.CompletedTask;
    }
}
