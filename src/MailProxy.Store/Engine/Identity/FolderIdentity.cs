namespace MailProxy.Store.Engine.Identity;

/// <summary>
/// Reads and writes the <see cref="StoreIdentity"/> of an open store. It is a row of the database, so it goes wherever the mail goes: to a standby, to
/// another engine, and into PostgreSQL.
/// </summary>
public sealed class FolderIdentity(StoreEngine engine)
{
    /// <summary>Where the mail is, as the beginning of a sentence.</summary>
    public string Location => engine.Parts.Engine.Location;

    public bool HasMail => Database.ReadAll(StoreTable.Mailboxes, [], (_, _) => true, 1).Count > 0;

    private StoreDatabase Database => engine.Parts.Database;

    /// <summary>True if opening would begin a new store. Whether PostgreSQL has one shows only when it is opened.</summary>
    public static bool IsUnused(StoreOptions options) => options.Engine != EngineKind.Database && EngineChoice.Read(new(options.Data)) is null;

    /// <summary>Lets the folder of a stopped store serve under a name. Returns false, and changes nothing, if it may do so already.</summary>
    /// <param name="recorded">The id that Consul has for the name, or null if that is not known.</param>
    /// <exception cref="StoreUnusableException">The folder is in use, or cannot be opened.</exception>
    public static async Task<bool> AdoptAsync(StoreOptions options, string store, string? recorded, ILogger logger, CancellationToken stop)
    {
        // A copy changes no mail by itself, and does not add to the history of a pair.
        await using var copy = StoreEngine.Open(options, new MimeKitMessageAnalyzer(), isCopy: true, logger, TimeProvider.System);
        var folder = new FolderIdentity(copy);
        var own = folder.ReadOrNew(store);
        if (own.Id == recorded || (own.Standing == IdentityStanding.Chosen && own.Store == store))
        {
            return false;
        }

        await folder.WriteAsync(own.ChosenFor(store), stop);
        return true;
    }

    /// <summary>Returns null if the folder is new, or comes from a version up to commit e2ebe377.</summary>
    public StoreIdentity? Read() => Parse(Database.Get(StoreTable.Default, StoreKeys.Identity));

    /// <summary>Returns a new identity if the folder has none, and does not write it.</summary>
    public StoreIdentity ReadOrNew(string store)
    {
        if (Read() is { } own)
        {
            return own;
        }

        // A standby of an older version does not copy the identity. Both nodes of a pair have the same store id, so they arrive at the same identity.
        var made = StoreIdentity.New(store);
        return Database.GetNumber(StoreKeys.StoreId) is { } shared ? made with { Id = shared.ToString("x16", CultureInfo.InvariantCulture) } : made;
    }

    /// <summary>Writes the row and its copy in a file, unless they have this content.</summary>
    /// <exception cref="StoreFaultException">The store takes no changes now.</exception>
    public async Task WriteAsync(StoreIdentity identity, CancellationToken stop)
    {
        var value = JsonSerializer.SerializeToUtf8Bytes(identity, IdentityJson.Default.StoreIdentity);
        if (!value.AsSpan().SequenceEqual(Database.Get(StoreTable.Default, StoreKeys.Identity)))
        {
            await engine.Parts.Committer.SubmitAsync(
                group =>
                {
                    group.SetRow(StoreTable.Default, StoreKeys.Identity, value);
                    return true;
                },
                stop);
        }

        var (files, path) = (new DiskFiles(), engine.Parts.Folders.IdentityFile);
        try
        {
            if (!value.AsSpan().SequenceEqual(files.ReadAll(path)))
            {
                files.Replace(path, value, durable: true);
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw StoreFaultException.From(error, $"writing {path}");
        }
    }

    /// <summary>
    /// Call this after a restore of all that a backup has. The folder gets the backup's identity, unless it has one that Consul or an operator has confirmed.
    /// Returns false if the backup is of one user or of another store, or if the folder is another store's.
    /// </summary>
    /// <param name="origin">Null if the backup does not say where it comes from.</param>
    public async Task<bool> InheritAsync(string store, BackupOrigin? origin, CancellationToken stop)
    {
        var own = ReadOrNew(store);
        if (own.Store != store || (origin is not null && (origin.Store != store || !origin.IsWhole)))
        {
            return false;
        }

        if (own.Standing == IdentityStanding.New)
        {
            await WriteAsync(own with { Id = origin?.Id ?? own.Id, Standing = IdentityStanding.Chosen }, stop);
        }

        return true;
    }

    /// <summary>Returns the row that a repair must write because the database has lost it, or null.</summary>
    internal static byte[]? FindLostRow(StoreDatabase database, StoreFolders folders) =>
        database.Get(StoreTable.Default, StoreKeys.Identity) is null && new DiskFiles().ReadAll(folders.IdentityFile) is { } copy && Parse(copy) is not null
            ? copy : null;

    private static StoreIdentity? Parse(byte[]? value)
    {
        try
        {
            return value is null ? null : JsonSerializer.Deserialize(value, IdentityJson.Default.StoreIdentity);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}

[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web, UseStringEnumConverter = true, RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(StoreIdentity))]
internal sealed partial class IdentityJson : JsonSerializerContext;
