using MailProxy.Store.Engine.Transfer;

namespace MailProxy.Store.Engine.Copies;

/// <summary>
/// Converts a data folder to another engine. The mail is copied into the folder <c>converting</c> and compared with the original. Only then are the old and new
/// folders swapped. An interrupted conversion continues when it is run again.
/// </summary>
public sealed class StoreConversion(StoreOptions options, IMessageAnalyzer analyzer, TransferCounts counts, ILogger logger, TimeProvider time)
{
    /// <summary>The content of the file <c>engine</c> while the old and new folders are being swapped.</summary>
    internal const string Mark = "converting";

    // The maximum number of messages whose content is written with one sync.
    private const int Together = 64;

    private static readonly string[] Parts = ["db", "messages", "heap", "maildir"];

    private readonly StoreFolders _folders = new(options.Data);
    private readonly HashSet<ulong> _damaged = [];
    private readonly StoreFolders _new = new(Path.Combine(options.Data, "converting"));

    /// <summary>True to leave damaged messages out. Otherwise they stop the conversion. Either way, they are in <see cref="TransferCounts.Damaged"/>.</summary>
    public bool SkipsDamaged { get; init; }

    /// <summary>After the conversion, this folder holds the original mail in the old engine's format.</summary>
    public string Before => Path.Combine(_folders.Data, "before-conversion");

    /// <summary>The old engine. Read this property only after the conversion.</summary>
    public EngineKind? From => EngineChoice.Read(new(Before));

    /// <summary>Runs the conversion. Returns false if the folder already uses the given engine.</summary>
    /// <exception cref="StoreUnusableException">The conversion is not possible. The folder still has its old engine, unless the message says
    /// otherwise.</exception>
    public async Task<bool> RunAsync(EngineKind engine, CancellationToken stop)
    {
        try
        {
            if (File.Exists(_folders.EngineFile) && (await File.ReadAllTextAsync(_folders.EngineFile, stop)).Trim() == Mark)
            {
                ChangePlaces();
                return true;
            }

            if ((EngineChoice.Read(_folders) ?? throw new StoreUnusableException($"{_folders.Data} has no mail yet. Set Store:Engine instead.")) == engine)
            {
                return false;
            }

            await CopyAsync(engine, stop);
            ChangePlaces();
            return true;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or StoreFaultException)
        {
            throw new StoreUnusableException($"The conversion has stopped: {error.Message} Remove the cause, then run the command again.", error);
        }
    }

    private async Task CopyAsync(EngineKind engine, CancellationToken stop)
    {
        if (Directory.Exists(Before) && Directory.GetDirectories(Before).Length > 0)
        {
            throw new StoreUnusableException($"{Before} has the mail from before the last conversion. Remove it or move it away first.");
        }

        var sourceOptions = options.With(_folders.Data, EngineKind.Auto);
        sourceOptions.SingleInstance = SingleInstance.Delivery;
        await using var source = StoreEngine.Open(sourceOptions, analyzer, isCopy: false, logger, time);
        await source.DrainGarbageAsync();
        foreach (var item in new StoreVerify(source.Parts, records: false).Messages())
        {
            stop.ThrowIfCancellationRequested();
            counts.TryNote(item);
        }

        (counts.Messages, counts.Octets) = (0, 0);
        _damaged.UnionWith(counts.Damaged.Select(message => message.Link));
        if (_damaged.Count > 0 && !SkipsDamaged)
        {
            throw new StoreUnusableException(
                "Nothing was converted, because messages are damaged. Put them back with mailproxy store repair BACKUP, or leave them out with --skip-damaged.");
        }

        if (EngineChoice.Read(_new) is { } begun && begun != engine)
        {
            Directory.Delete(_new.Data, recursive: true);
        }

        var targetOptions = options.With(_new.Data, engine);
        await using (var target = StoreEngine.Open(targetOptions, analyzer, isCopy: true, logger, time))
        {
            Copy(new CopySource(source.Parts), new StoreCopy(target.Parts), stop);
            Compare(source.Parts, target.Parts, stop);
            LeaveDamagedOut(target.Parts);
        }

        // The new store is opened and closed again, because that makes the engine "maildir" write its Maildirs.
        StoreEngine.Open(targetOptions, analyzer, isCopy: false, logger, time).Close();
        foreach (var part in Parts)
        {
            Directory.CreateDirectory(Path.Combine(_new.Data, part));
        }

        Directory.CreateDirectory(Before);
        _folders.Files.Replace(new StoreFolders(Before).EngineFile, Encoding.ASCII.GetBytes(EngineChoice.NameOf(source.Kind) + "\n"), durable: true);
        _folders.Files.SyncFileSystem(_folders.Data);
        _folders.Files.Replace(_folders.EngineFile, Encoding.ASCII.GetBytes(Mark + "\n"), durable: true);
    }

    private void Copy(CopySource source, StoreCopy copy, CancellationToken stop)
    {
        copy.Begin(source.TakeId());
        while (source.NextPage() is { } page)
        {
            foreach (var wanted in copy.Apply(page).Chunk(Together))
            {
                List<NewLink> links = [];
                try
                {
                    Array.ForEach(wanted, link => Read(source, copy, link, links));
                    copy.Add(links);
                    stop.ThrowIfCancellationRequested();
                }
                finally
                {
                    links.ForEach(link => link.Draft?.Dispose());
                }
            }
        }

        if (!copy.TryEnd())
        {
            throw new IOException("Some messages were not copied.");
        }
    }

    private void Read(CopySource source, StoreCopy copy, ulong link, List<NewLink> links)
    {
        if (_damaged.Contains(link))
        {
            links.Add(new(link, copy.Receive(Stream.Null, 0), 0));
            return;
        }

        using var content = source.Open(link)!;
        counts.Add(content.Length);
        links.Add(source.FindEqual(link, content) is { } equal ? new(link, null, equal) : new(link, copy.Receive(content, content.Length), 0));
    }

    private void Compare(StoreParts source, StoreParts target, CancellationToken stop)
    {
        for (byte[]? start = []; start is not null;)
        {
            using var rows = new StoreBatch();
            start = source.Database.ReadPage(StoreTable.Structures, start, 1_000, rows);
            foreach (var row in rows)
            {
                stop.ThrowIfCancellationRequested();
                if (_damaged.Contains(StoreKeys.NumberOf(row.Key)))
                {
                    continue;
                }

                using var original = source.Readers.Open(StoreKeys.NumberOf(row.Key));
                using var copied = target.Readers.Open(StoreKeys.NumberOf(row.Key));
                if (original is null || copied is null || !SHA256.HashData(original).AsSpan().SequenceEqual(SHA256.HashData(copied)))
                {
                    throw new IOException($"A copied message differs from its source. Check the disk, and remove {_new.Data}.");
                }

                counts.Checked++;
            }
        }
    }

    // The archive keeps its entries, which say that there was a message.
    private void LeaveDamagedOut(StoreParts target)
    {
        foreach (var message in counts.Damaged.Where(message => message.Row.Key is not null))
        {
            var (user, name) = (StoreKeys.UserOf(message.Row.Key), StoreKeys.NameOf(message.Row.Key));
            target.Users.Read(user, state =>
            {
                target.Committer.Commit(group => TransferMessages.Expunge(group, state.PendingMailboxes[name].Mailbox!, [message.Uid]));
                return true;
            });
        }
    }

    // Swaps the old and new folders. Each step is idempotent, so the method can run again after a crash.
    private void ChangePlaces()
    {
        using var locked = StoreLock.Take(_folders);
        _folders.Files.Remove(_folders.Reached);
        foreach (var part in Parts.Where(part => Directory.Exists(Path.Combine(_new.Data, part))))
        {
            if (Directory.Exists(Path.Combine(_folders.Data, part)))
            {
                Directory.Move(Path.Combine(_folders.Data, part), Path.Combine(Before, part));
            }

            Directory.Move(Path.Combine(_new.Data, part), Path.Combine(_folders.Data, part));
        }

        _folders.Files.SyncFileSystem(_folders.Data);
        _folders.Files.Rename(_new.EngineFile, _folders.EngineFile);
        _folders.Files.SyncFolder(_folders.Data);
        Directory.Delete(_new.Data, recursive: true);
    }
}
