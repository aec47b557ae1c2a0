using MailProxy.Store.Engine;
using MailProxy.Store.Tests.Engine;
using Xunit;

namespace MailProxy.Store.Tests.Moves;

/// <summary>Tests with two stores: a user moves from the source to the target.</summary>
public abstract class TwoStores(EngineKind engine = EngineKind.Auto) : EngineTests(engine), IAsyncLifetime
{
    private protected MoveNode Source { get; set; } = null!;

    private protected MoveNode Target { get; private set; } = null!;

    /// <summary>The clock of both stores.</summary>
    protected virtual TimeProvider Clock => TimeProvider.System;

    public virtual async ValueTask InitializeAsync()
    {
        Source = await MoveNode.OpenAsync("store-1", Clock, engine: Kind);
        Target = await MoveNode.OpenAsync("store-2", Clock, engine: Kind);
    }

    public async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        await Source.DisposeAsync();
        await Target.DisposeAsync();
    }
}
