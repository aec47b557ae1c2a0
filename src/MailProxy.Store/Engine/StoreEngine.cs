using MailProxy.Store.Engine.Archive;
using MailProxy.Store.Engine.Filters;
using MailProxy.Store.Engine.Heap;
using MailProxy.Store.Engine.Maildir;
using MailProxy.Store.Sieve;

namespace MailProxy.Store.Engine;

/// <summary>
/// The mail store. This class is used with every storage engine (docs/store-engines.md). A delivery first receives the message as a draft. The committer then
/// writes all waiting changes with one sync, and answers the clients.
/// </summary>
public sealed class StoreEngine : IStoreEngine
{
    // The maximum length of a user name in octets. RFC 5321 4.5.3.1 allows 64 + 1 + 255, and internationalized addresses need some more.
    private const int MaxUserOctets = 512;

    // The maximum number of messages in an INBOX that counts as small. A session can scan this many in a few microseconds.
    private const int SmallInbox = 1_000;

    private readonly StoreParts _parts;
    private readonly List<IDisposable> _workers = [];
    private readonly IDisposable? _engineWorker;
    private readonly Func<string, bool> _mayHaveScript;
    private int _disposed;

    private StoreEngine(StoreParts parts)
    {
        _parts = parts;
        _mayHaveScript = parts.Filters.MayHaveScript;
        Moves = new(parts);
        if (!parts.IsCopy)
        {
            Setback.Skip(parts);
        }

        if (parts.SetAside.Trouble is not null)
        {
            parts.Logger.LogWarning("Mail is set aside in {Folder}. mailproxy store repair puts it back", parts.SetAside.Folder);
        }

        _engineWorker = parts.Engine.StartWorker(parts);
        if (_engineWorker is not null)
        {
            _workers.Add(_engineWorker);
        }

        if (!parts.IsCopy && (parts.Options.Archive.Target != ArchiveTarget.None || parts.Archive.HasEntries))
        {
            _workers.Add(Archivist = new(parts));
        }

        parts.Sweeper.Start(parts.Committer, removesMailboxes: !parts.IsCopy);
    }

    public EngineKind Kind => _parts.Engine.Kind;

    public StoreCounters Counters => _parts.Counters;

    public bool ScriptsMaySend => _parts.Options.Sieve.MaySend;

    public UserSessions Sessions => _parts.Sessions;

    /// <summary>Completes when the store has stopped accepting changes because of a failure that a restart can fix.</summary>
    public Task MustRestart => field ??= Task.WhenAny(_parts.Committer.MustRestart, ReportLossAsync());

    internal EngineMoves Moves { get; }

    internal StoreParts Parts => _parts;

    internal HeapReclaimer? Reclaimer => _engineWorker as HeapReclaimer;

    internal Archivist? Archivist { get; }

    internal MaildirWriter? Maildirs => _engineWorker as MaildirWriter;

    /// <summary>Opens the store in <see cref="StoreOptions.Data"/>, or creates it, and cleans up after a crash.</summary>
    /// <exception cref="StoreUnusableException">The folder cannot be used, and the exception's message says why.</exception>
    public static Task<StoreEngine> OpenAsync(
        StoreOptions options, IMessageAnalyzer analyzer, ILogger logger, TimeProvider time, CancellationToken cancellationToken) =>
        // Opening waits for the disk, so it runs on another thread. Several stores in one process can be opened in parallel.
        Task.Run(() => Open(options, analyzer, isCopy: false, logger, time), cancellationToken);

    /// <summary>
    /// Checks the disk's free space. If the disk was full and has room again, this method lets the store accept changes. Call this method every few seconds.
    /// Returns the worst thing that is wrong with the engine, or null. The text changes only when the reason changes.
    /// </summary>
    public StoreWarning? Examine()
    {
        // Normally the store notices free disk space when it tries to write a change. This call lets it notice the space even if no changes arrive.
        _parts.Committer.CheckRoom();
        try
        {
            _parts.Room.KeepReserve();
            return _parts.Committer.Trouble ?? FindLesserTrouble();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // A disk that has broken the database may fail here too, and that must not hide the worse news.
            return _parts.Committer.Trouble
                ?? new(StoreWarningCode.RoomUnknown, $"The disk's free space is unknown: {error.Message}");
        }
    }

    public ValueTask<IMessageDraft> BeginMessageAsync(CancellationToken cancellationToken)
    {
        _parts.Room.Check();
        return ValueTask.FromResult<IMessageDraft>(_parts.Contents.NewDraft());
    }

    public bool KnowsRepeats => _parts.Deliveries.IsOn;

    public ValueTask<IReadOnlyList<string>> DeliverAsync(
        IMessageDraft draft, IReadOnlyList<string> users, DeliveryId? id, CancellationToken cancellationToken) =>
        DeliverAsync(draft, users, id, filtered: null, cancellationToken);

    public ValueTask<IReadOnlyList<string>> FilterAndDeliverAsync(
        IMessageDraft draft, FilterEnvelope envelope, IReadOnlyList<string> users, DeliveryId? id, CancellationToken cancellationToken) =>
        users.Any(_mayHaveScript)
            ? new(RunScriptsAndDeliverAsync(draft, envelope, users, id, cancellationToken)) : DeliverAsync(draft, users, id, cancellationToken);

    private StoreWarning? FindLesserTrouble()
    {
        if (_parts.Room.IsNearlyFull)
        {
            return EngineWarnings.DiskNearlyFull;
        }

        if (_parts.SetAside.Trouble is { } setAside)
        {
            return new(StoreWarningCode.MailSetAside, setAside);
        }

        return Archivist?.Trouble is { } archive ? new(StoreWarningCode.ArchiveFails, archive) : _parts.MovedAside.Examine();
    }

    private async Task ReportLossAsync() =>
        _parts.Logger.LogCritical("The store cannot use its database any more, and must start again: {Problem}", await _parts.Database.Lost);

    // Sieve scripts run on the thread pool, because they block on disk reads.
    private async Task<IReadOnlyList<string>> RunScriptsAndDeliverAsync(
        IMessageDraft draft, FilterEnvelope envelope, IReadOnlyList<string> users, DeliveryId? id, CancellationToken cancellationToken)
    {
        var filtered = new FilteredDelivery(_parts, (MessageDraft)draft, envelope);
        await Task.Run(() => filtered.BeginAsync(Distinct(users), id), cancellationToken);
        var repeats = await DeliverAsync(draft, users, id, filtered, cancellationToken);
        await Task.Run(() => filtered.EndAsync(repeats), CancellationToken.None);
        return repeats;
    }

    private async ValueTask<IReadOnlyList<string>> DeliverAsync(
        IMessageDraft draft, IReadOnlyList<string> users, DeliveryId? id, FilteredDelivery? filtered, CancellationToken cancellationToken)
    {
        var file = (MessageDraft)draft;
        var names = Distinct(users);
        names.ForEach(CheckUser);
        List<UserState> states = new(names.Count), toWarn = [];
        try
        {
            if (names.Count == 1 && _parts.Users.TryAcquire(names[0]) is { } known)
            {
                states.Add(known);
            }

            var repeats = await _parts.SubmitAsync(
                file,
                _parts.Archive.LinksFor(names.Count) + (filtered?.ExtraCopies ?? 0),
                states.Count > 0 ? null : () => names.ForEach(name => states.Add(_parts.Users.Acquire(name))),
                group =>
                {
                    states.ForEach(group.MustAccept);
                    var placed = filtered?.Place(states);
                    var had = AddMessages.Deliver(group, file, states, id, _parts.Time.GetUtcNow(), _parts.Archive, placed);
                    toWarn = states.FindAll(
                        state => !had.Contains(state.Name) && _parts.Quotas.NeedsWarning(group, state, file.Size, placed?[state.Name].Count ?? 1));
                    return had;
                },
                cancellationToken);
            Counters.AddRepeats(repeats.Count);
            foreach (var state in toWarn)
            {
                await Task.Run(() => _parts.Quotas.WarnAsync(state.Name), CancellationToken.None);
            }

            return repeats;
        }
        finally
        {
            states.ForEach(_parts.Users.Release);
        }
    }

    public async ValueTask AwaitRepeatAsync(Xrepeat repeat, CancellationToken cancellationToken)
    {
        var names = Distinct(repeat.Mailboxes);
        names.ForEach(MustServe);

        // The search runs on another thread, because it reads all recent deliveries of each user.
        var found = await Task.Run(() => names.ConvertAll(name => (User: name, Ids: _parts.Deliveries.Announced(name, repeat))), cancellationToken);
        await _parts.Committer.SubmitAsync(
            group =>
            {
                names.ForEach(group.MustServe);
                foreach ((var user, var ids) in found)
                {
                    foreach (var id in ids)
                    {
                        group.Deliveries.Await(user, id);
                    }
                }

                return true;
            },
            cancellationToken);
    }

    /// <summary>Delivers a message to each of the given users, even if the user already has it.</summary>
    public async ValueTask DeliverAsync(IMessageDraft draft, IReadOnlyList<string> users, CancellationToken cancellationToken)
        => await DeliverAsync(draft, users, null, cancellationToken);

    public async ValueTask<IUserMail> OpenUserAsync(string user, CancellationToken cancellationToken)
    {
        MustServe(user);
        if (!_parts.Users.Read(user, state => state.Mailboxes.ContainsKey(MailboxName.Inbox)))
        {
            await _parts.ChangeUserAsync(
                user,
                (group, state) =>
                {
                    group.MustAccept(state);
                    return ChangeNames.EnsureUser(group, state);
                },
                cancellationToken);
        }

        return new UserMail(_parts, user);
    }

    public bool HasInboxAtHand(string user)
    {
        if (_parts.Users.TryAcquire(user) is not { } state)
        {
            return false;
        }

        var inbox = state.Mailboxes.GetValueOrDefault(MailboxName.Inbox)?.Mailbox;
        var isAtHand = inbox is { IsLoaded: true, LoadedCount: <= SmallInbox };
        _parts.Users.Release(state);
        return isAtHand;
    }

    public bool HasQuota(string user) => _parts.Quotas.HasLimit(user);

    public ValueTask<QuotaState?> ReadQuotaAsync(string user, CancellationToken cancellationToken) => _parts.Quotas.ReadAsync(user, cancellationToken);

    public bool KeepsNewMail(string user) =>
        _parts.Filters.ReadScripts(user) is not { Active.Length: > 0 } scripts
        || SieveScript.TryRead(scripts.Texts[scripts.Active], _parts.Options.Sieve.MaySend, out _) is not { } script
        || !SieveForecast.StoresNothing(script.Commands);

    public void MustServe(string user)
    {
        CheckUser(user);
        _parts.Gate.Check(user);
    }

    /// <summary>Finishes waiting changes, and closes the store. All later calls throw.</summary>
    public ValueTask DisposeAsync()
    {
        Close();
        return ValueTask.CompletedTask;
    }

    internal void Close()
    {
        if (Interlocked.Exchange(ref _disposed, 1) == 0)
        {
            _workers.ForEach(worker => worker.Dispose());
            _parts.Dispose();
        }
    }

    /// <summary>Completes when all messages expunged so far have been removed from the disk.</summary>
    internal Task DrainGarbageAsync() => _parts.Sweeper.DrainAsync();

    /// <param name="isCopy">True if the store is a copy: it serves no users, and gets its changes from another store.</param>
    /// <exception cref="StoreUnusableException">The folder cannot be used, and the exception's message says why.</exception>
    internal static StoreEngine Open(StoreOptions options, IMessageAnalyzer analyzer, bool isCopy, ILogger logger, TimeProvider time)
    {
        if (options.Validate("Store").FirstOrDefault() is { } invalid)
        {
            throw new StoreUnusableException(invalid);
        }

        IDisposable? opened = null;
        try
        {
            var store = new DataFolder(options, analyzer, isCopy, logger, time);
            opened = store;
            var parts = new StoreParts(store);
            opened = parts;
            return new(parts);
        }
        catch (Exception error)
        {
            opened?.Dispose();
            if ((error as DatabaseException ?? error.InnerException as DatabaseException) is { IsDamage: true } damage && error is not StoreUnusableException)
            {
                throw new StoreDamagedException($"The database in {Path.GetFullPath(options.Data)} cannot be read: {damage.Message}.", error);
            }

            if (error is IOException or UnauthorizedAccessException or DatabaseException or StoreFaultException)
            {
                throw new StoreUnusableException($"The mail folder {Path.GetFullPath(options.Data)} cannot be read or written: {error.Message}", error);
            }

            throw;
        }
    }

    internal static List<string> Distinct(IReadOnlyList<string> users) => users is [var only] ? [only] : [.. users.Distinct(StringComparer.Ordinal)];

    private static void CheckUser(string user)
    {
        if (user.Length == 0 || user.Any(char.IsControl) || Encoding.UTF8.GetByteCount(user) > MaxUserOctets)
        {
            throw new StoreFaultException(StoreFaultKind.Limit, $"A user name is empty, has control characters or is longer than {MaxUserOctets} bytes.");
        }
    }
}
