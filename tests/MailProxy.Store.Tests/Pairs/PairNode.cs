using System.Security.Cryptography.X509Certificates;
using MailProxy.Store.Access;
using MailProxy.Store.Engine;
using MailProxy.Store.Engine.Postgres;
using MailProxy.Store.Moves;
using MailProxy.Store.Pairs;
using MailProxy.Store.Tests.Engine;
using MailProxy.Store.Tests.Serving;
using MailProxy.Testing;
using MailProxy.Transport.Tls;

namespace MailProxy.Store.Tests.Pairs;

/// <summary>One node of a pair (serving node and standby). It runs in this process, with mutual TLS.</summary>
internal sealed class PairNode(PairRole role, EngineKind engine, MemoryPairBook.Pages pages) : IAsyncDisposable
{
    private readonly TempDirectory _folder = new();
    private readonly int _port = HeldPort.Take();
    private CancellationTokenSource _stop = new();

    public MemoryPairBook Book { get; } = new(pages);

    public RecordingLogger Log { get; } = new();

    public X509Certificate2 Certificate { get; set; } = Certificates.StoreClient;

    public PostgresOptions Database { get; init; } = new();

    public Store.Engine.Archive.ArchiveTarget Archive { get; set; }

    public StoreOptions Options => new() { Data = _folder.Path, Engine = engine, Archive = { Target = Archive }, Database = Database };

    public WaitingNode Waiting => new(
        Options,
        role,
        new PairNetwork(
            "127.0.0.1", _port, new StoreAccess(new AccessOptions { TrustedStores = { "store-2" } }),
            new ServerTls(Certificates.ServerSettings with { Certificates = [Certificates.LocalServer] }),
            () => PullClients.ClientOptions(Certificate, Certificates.Authorities))
        {
            // On a busy machine, a node can be unresponsive for seconds.
            Silence = TimeSpan.FromMinutes(1),
        },
        Book,
        Log,
        TimeProvider.System)
    {
        HandOver = HandOver,
    };

    public TimeSpan HandOver { get; set; }

    /// <summary>Completes when this node becomes the serving node.</summary>
    public Task<ServingNode> Turn { get; private set; } = Task.FromCanceled<ServingNode>(new(canceled: true));

    public PairNode Start()
    {
        _stop = new();
        Turn = Waiting.WaitForTurnAsync(_stop.Token);
        return this;
    }

    public async Task<TestStore> StoreAsync() => TestStore.Around((await Turn.WaitAsync(TimeSpan.FromMinutes(2), TestStore.Stop)).Engine, Options);

    public async Task StopAsync()
    {
        await _stop.CancelAsync();
        await ((Task)Turn).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (Turn.IsCompletedSuccessfully)
        {
            await (await Turn).DisposeAsync();
        }
    }

    public bool HasSaid(string text) => Log.Entries.Any(entry => entry.Text.Contains(text, StringComparison.Ordinal));

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _stop.Dispose();
        _folder.Dispose();
    }
}
