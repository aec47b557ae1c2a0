namespace MailProxy.Proxy.Attempts;

/// <summary>
/// Keeps the memory of successes across restarts. The file has the hashes of the last 30 days, and only its owner may read it. It is a
/// cache: if it is missing or damaged, the proxy starts without it.
/// <code>
/// file   = version seed day *entry checksum ; 4, 8, 4 and at the end 8 bytes, little-endian
/// entry  = position value                   ; 4 and 8 bytes. The positions of addresses follow those of clients
/// </code>
/// </summary>
public sealed partial class SuccessFile : IAsyncDisposable
{
    private const int Version = 2;
    private const int KeptDays = 30;
    private const int HeaderBytes = 16;
    private const int EntryBytes = 12;

    // A large file is written less often.
    private static readonly TimeSpan LeastPause = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan PauseForEntry = TimeSpan.FromMilliseconds(1);

    private readonly BackgroundLoop _loop = new();
    private readonly string _path;
    private readonly ILogger _logger;
    private readonly TimeProvider _time;
    private (long Changes, int Day) _saved;
    private int _entries;
    private bool _hasFailed;

    /// <summary>Reads the file, and so blocks.</summary>
    public SuccessFile(string folder, string node, ILogger logger, TimeProvider time)
    {
        _path = Path.Combine(folder, $"successes-{Uri.EscapeDataString(node)}.bin");
        (_logger, _time) = (logger, time);
        _saved = (0, Today);
        Memory = TryRead() ?? SuccessMemory.Empty();
        Memory.Clients.Today = Memory.Addresses.Today = Today;
    }

    public SuccessMemory Memory { get; }

    private int Today => (int)(_time.GetUtcNow() - DateTimeOffset.UnixEpoch).TotalDays;

    /// <summary>Begins to save changes regularly.</summary>
    public void Start() => _loop.Start(async () =>
    {
        while (true)
        {
            await Task.Delay(LeastPause + (PauseForEntry * _entries), _time, _loop.Token);
            Save();
        }
    });

    public async ValueTask DisposeAsync()
    {
        await _loop.DisposeAsync();
        Save();
    }

    [LoggerMessage(31, LogLevel.Warning, "The proxy starts without knowing its clients, because it cannot read {Path}: {Problem}")]
    private static partial void NotRead(ILogger logger, string path, string problem);

    [LoggerMessage(32, LogLevel.Warning, "After a restart, the proxy may not know its clients, because it cannot write {Path}: {Problem}")]
    private static partial void NotSaved(ILogger logger, string path, string problem);

    private SuccessMemory? TryRead()
    {
        try
        {
            return File.Exists(_path) ? Read() : null;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            NotRead(_logger, _path, exception.Message);
            return null;
        }
    }

    private SuccessMemory? Read()
    {
        var length = new FileInfo(_path).Length - HeaderBytes - sizeof(ulong);
        if (length is < 0 or > 2L * SuccessTable.MostEntries * EntryBytes)
        {
            throw new InvalidDataException("its size is wrong");
        }

        using var reader = new BinaryReader(File.OpenRead(_path));
        if (reader.ReadInt32() != Version)
        {
            throw new InvalidDataException("it has another format");
        }

        var memory = new SuccessMemory(reader.ReadUInt64());
        var day = reader.ReadInt32();
        var sum = StableHash.Combine(memory.Seed, (uint)day);
        for (var i = 0; i < length / EntryBytes; i++)
        {
            var (position, entry) = (reader.ReadUInt32(), reader.ReadUInt64());
            var table = position < SuccessTable.Size ? memory.Clients : memory.Addresses;
            table.Restore((int)(position % SuccessTable.Size), entry);
            sum = StableHash.Combine(sum + position, entry);
        }

        if (reader.ReadUInt64() != sum)
        {
            throw new InvalidDataException("it is damaged");
        }

        _saved = (0, day);
        return Math.Abs((long)Today - day) < KeptDays ? memory : null;
    }

    internal void Save()
    {
        Memory.Clients.Today = Memory.Addresses.Today = Today;
        var now = (Changes: Memory.Clients.Changes + Memory.Addresses.Changes, Day: Memory.Clients.Today);
        if (now == _saved)
        {
            return;
        }

        try
        {
            Write(now.Day);
            (_saved, _hasFailed) = (now, false);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            if (!_hasFailed)
            {
                NotSaved(_logger, _path, exception.Message);
            }

            _hasFailed = true;
        }
    }

    private void Write(int day)
    {
        var draft = $"{_path}.new";
        System.IO.Directory.CreateDirectory(Path.GetDirectoryName(_path)!);
        File.Delete(draft);
        var how = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write, BufferSize = 64 * 1024 };
        if (!OperatingSystem.IsWindows())
        {
            how.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        using (var writer = new BinaryWriter(new FileStream(draft, how)))
        {
            writer.Write(Version);
            writer.Write(Memory.Seed);
            writer.Write(day);
            var sum = StableHash.Combine(Memory.Seed, (uint)day);
            var addresses = Memory.Addresses.Recent(KeptDays).Select(one => one with { Index = one.Index + SuccessTable.Size });
            _entries = 0;
            foreach (var (position, entry) in Memory.Clients.Recent(KeptDays).Concat(addresses))
            {
                writer.Write(position);
                writer.Write(entry);
                sum = StableHash.Combine(sum + (uint)position, entry);
                _entries++;
            }

            writer.Write(sum);
        }

        File.Move(draft, _path, overwrite: true);
    }
}
