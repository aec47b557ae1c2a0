using System.Text;
using MailProxy.MoveApi;
using MailProxy.Store.Engine;
using MailProxy.Store.Engine.Database;
using MailProxy.Store.Engine.Repair;
using MailProxy.Store.Mime;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace MailProxy.Store.Tests.Engine;

/// <summary>A store in a temporary folder.</summary>
internal sealed class TestStore : IAsyncDisposable
{
    public const string Alice = "alice@example.org";
    public const string Bob = "bob@example.org";
    public const string Carol = "carol@example.org";

    private readonly StoreOptions _options;
    private readonly TimeProvider _time;
    private readonly IMessageAnalyzer _analyzer;
    private StoreEngine? _engine;

    private TestStore(StoreOptions options, TimeProvider time, IMessageAnalyzer? analyzer = null)
    {
        _options = options;
        _time = time;
        _analyzer = analyzer ?? new SizeAnalyzer();
    }

    public string Data => _options.Data;

    public StoreOptions Options => _options;

    public ILogger Logger { get; set; } = NullLogger.Instance;

    public StoreEngine Engine => _engine ?? throw new InvalidOperationException("closed");

    public static CancellationToken Stop => TestContext.Current.CancellationToken;

    public static async Task<TestStore> OpenAsync(Action<StoreOptions>? configure = null, TimeProvider? time = null, IMessageAnalyzer? analyzer = null)
    {
        var options = new StoreOptions { Data = Directory.CreateTempSubdirectory("mailproxy-store-").FullName };
        options.Engine = (TestContext.Current.TestClassInstance as EngineTests)?.Kind ?? EngineKind.Auto;
        configure?.Invoke(options);
        if (options is { Engine: EngineKind.Database, Database.ConnectionString: "" })
        {
            options.Database = await SharedPostgres.NewAsync();
        }

        var store = new TestStore(options, time ?? TimeProvider.System, analyzer);
        await store.ReopenAsync();
        return store;
    }

    /// <summary>Wraps an engine that the caller has opened and will close.</summary>
    public static TestStore Around(StoreEngine engine, StoreOptions options) => new(options, TimeProvider.System) { _engine = engine };

    public async Task CloseAsync()
    {
        if (_engine is not null)
        {
            await _engine.DisposeAsync();
            _engine = null;
        }
    }

    public async Task ReopenAsync()
    {
        await CloseAsync();
        _engine = await StoreEngine.OpenAsync(_options, _analyzer, Logger, _time, Stop);
    }

    /// <summary>Opens the same folder with another clock. Close this store first.</summary>
    public async Task<TestStore> WithTimeAsync(TimeProvider other)
    {
        var store = new TestStore(_options, other);
        await store.ReopenAsync();
        return store;
    }

    /// <summary>Returns an unopened copy of the folder, as a crash at this moment would leave it.</summary>
    public TestStore Crashed()
    {
        var copy = Directory.CreateTempSubdirectory("mailproxy-store-").FullName;
        foreach (var folder in Directory.GetDirectories(Data, "*", SearchOption.AllDirectories))
        {
            Directory.CreateDirectory(Path.Combine(copy, Path.GetRelativePath(Data, folder)));
        }

        foreach (var file in Directory.GetFiles(Data, "*", SearchOption.AllDirectories)
            .Where(file => !Path.GetFileName(file).Equals("LOCK", StringComparison.OrdinalIgnoreCase) && Path.GetFileName(file) != "reserve"))
        {
            File.Copy(file, Path.Combine(copy, Path.GetRelativePath(Data, file)));
        }

        // The store would take a copied folder for one from a backup.
        ReachMark.Read(new(copy))?.Write(new(copy));
        return new TestStore(new StoreOptions { Data = copy, RepeatWindow = _options.RepeatWindow }, _time);
    }

    public async Task<IMessageDraft> DraftAsync(string content)
    {
        var draft = await Engine.BeginMessageAsync(Stop);
        try
        {
            await draft.WriteAsync(Encoding.Latin1.GetBytes(content), Stop);
            await draft.CompleteAsync(Stop);
            return draft;
        }
        catch
        {
            await draft.DisposeAsync();
            throw;
        }
    }

    public async Task DeliverAsync(string content, params string[] users)
    {
        await using var draft = await DraftAsync(content);
        await Engine.DeliverAsync(draft, users, Stop);
    }

    /// <summary>Delivers a message with duplicate detection. Returns the users who already had it.</summary>
    public async Task<IReadOnlyList<string>> DeliverOnceAsync(byte[] digest, string attempt, params string[] users)
    {
        await using var draft = await DraftAsync("x");
        return await Engine.DeliverAsync(draft, users, new DeliveryId(digest, attempt), Stop);
    }

    /// <summary>Tells the store that the sender will repeat this delivery attempt.</summary>
    public async Task AwaitRepeatAsync(string attempt, params string[] users) => await Engine.AwaitRepeatAsync(new(attempt, users), Stop);

    public async Task<uint> AppendAsync(IMailbox mailbox, string content, MessageFlags flags = MessageFlags.None, params string[] keywords)
    {
        await using var draft = await DraftAsync(content);
        return await mailbox.AppendAsync(draft, flags, keywords, new DateTimeOffset(2026, 2, 3, 4, 5, 6, TimeSpan.FromHours(-7)), Stop);
    }

    public async Task<IMailbox> MailboxAsync(string user, string name = "INBOX")
    {
        var mail = await Engine.OpenUserAsync(user, Stop);
        var mailbox = await mail.OpenAsync(name, Stop);
        Assert.NotNull(mailbox);
        return mailbox;
    }

    public static async Task<string?> ContentAsync(IMailbox mailbox, uint uid)
    {
        await using var content = await mailbox.OpenContentAsync(uid, Stop);
        if (content is null)
        {
            return null;
        }

        using var copy = new MemoryStream();
        await content.CopyToAsync(copy, Stop);
        return Encoding.Latin1.GetString(copy.ToArray());
    }

    public static IReadOnlyList<uint> Uids(IMailbox mailbox) => [.. mailbox.Snapshot.Messages.Select(message => message.Uid)];

    /// <summary>The number of links (references to message content) that the store keeps, including links that no message uses.</summary>
    public int StoredLinks() => Engine.Kind is EngineKind.Hashed or EngineKind.Maildir ? MessageFiles().Length : Rows(StoreTable.Pieces);

    public int Rows(StoreTable table) => Engine.Parts.Database.ReadAll(table, [], (_, _) => true).Count;

    public string[] MessageFiles() => Directory.GetFiles(Path.Combine(Data, "messages"), "*", SearchOption.AllDirectories);

    public string[] DraftFiles() => Directory.GetFiles(Path.Combine(Data, "tmp"));

    public async ValueTask DisposeAsync()
    {
        await CloseAsync();
        if (Directory.Exists(Data))
        {
            Directory.Delete(Data, recursive: true);
        }
    }
}
