using MailProxy.Store.Access;
using MailProxy.Store.Engine;
using MailProxy.Store.Http;
using MailProxy.Store.Mime;
using MailProxy.Store.Moves;
using MailProxy.Testing;
using Microsoft.Extensions.Logging.Abstractions;

namespace MailProxy.Moves.Tests.Memory;

/// <summary>The real store on a temporary folder, with its move API on loopback.</summary>
internal sealed class RealReferenceStore : IAsyncDisposable
{
    private readonly TempDirectory _folder = new();
    private readonly HttpClient _http = new();
    private StoreEngine _engine = null!;
    private StoreMoves _moves = null!;
    private StoreHttpServer _server = null!;

    public string Address => $"http://127.0.0.1:{_server.Port}";

    public HttpClient Http => _http;

    public static async Task<RealReferenceStore> StartAsync(string id, TimeProvider time)
    {
        var store = new RealReferenceStore();
        var options = new StoreOptions { Data = store._folder.Path };
        store._engine = await StoreEngine.OpenAsync(options, new MimeKitMessageAnalyzer(), NullLogger.Instance, time, default);
        store._moves = new(store._engine, new MoveOptions(), id, () => new HttpClient(), NullLogger.Instance, time);
        var access = new StoreAccess(new AccessOptions { AllowClearText = true });
        store._server = new(new IPEndPoint(IPAddress.Loopback, 0), id, store._engine, access, null, NullLoggerFactory.Instance, store._moves);
        await store._server.StartAsync(default);
        store._http.BaseAddress = new(store.Address);
        return store;
    }

    /// <summary>Returns false if the store refuses the user.</summary>
    public async Task<bool> DeliverAsync(string user, string body)
    {
        await using var draft = await _engine.BeginMessageAsync(default);
        await draft.WriteAsync(Encoding.ASCII.GetBytes(MemoryStore.ContentOf(body)), default);
        await draft.CompleteAsync(default);
        try
        {
            await _engine.DeliverAsync(draft, [user], CancellationToken.None);
            return true;
        }
        catch (StoreFaultException fault) when (fault.Kind is StoreFaultKind.UserHeld or StoreFaultKind.UserMoved)
        {
            return false;
        }
    }

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        await _moves.DisposeAsync();
        await _server.DisposeAsync();
        await _engine.DisposeAsync();
        _folder.Dispose();
    }
}
