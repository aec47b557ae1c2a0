namespace MailProxy.Proxy.History;

/// <summary>The numbered files of one node's history. One thread writes, and any thread may list them.</summary>
internal sealed class HistoryFiles(HistoryOptions options, string node)
{
    /// <summary>A search reads a whole file into memory.</summary>
    public const int LargestFile = 4_000_000;

    // More than the longest line.
    private const int Tail = 32_000;

    private readonly string _prefix = $"mail-{Uri.EscapeDataString(node)}-";
    private readonly long _fileOctets = Math.Min(LargestFile, options.MaxOctets / 16);
    private string? _current;
    private long _number;
    private long _written;

    /// <summary>The number of the last file to which this process has written; 0 if there is none.</summary>
    public long Written => Volatile.Read(ref _written);

    /// <summary>For <see cref="UnsavedMark"/>.</summary>
    public string MarkPrefix => Path.Combine(options.Folder, $"{_prefix}open-");

    /// <summary>Fills the buffer from an offset on, and returns what was read.</summary>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public static Span<byte> Read(FileInfo file, Span<byte> buffer, long offset = 0)
    {
        using var stream = new FileStream(file.FullName, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0);
        stream.Position = offset;
        return buffer[..stream.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false)];
    }

    /// <summary>Returns the time of the file's first line, or null if that is not known.</summary>
    public static DateTimeOffset? FirstTimeOf(FileInfo file) => HistoryLine.TimeOf(TryRead(file, 16, isTail: false));

    /// <summary>Returns the time of the file's last whole record, or else of its first line. Null if neither is known.</summary>
    public static DateTimeOffset? LastTimeOf(FileInfo file)
    {
        var lines = TryRead(file, Tail, isTail: true);
        lines = lines[..Math.Max(0, lines.LastIndexOf((byte)'\n'))];
        var last = lines[(lines.LastIndexOf((byte)'\n') + 1)..];
        return HistoryLine.IsRecord(last) ? HistoryLine.TimeOf(last) : FirstTimeOf(file);
    }

    /// <summary>Lists the files, the newest first.</summary>
    /// <exception cref="IOException">The folder cannot be read.</exception>
    public List<(long Number, FileInfo File)> List()
    {
        try
        {
            return
            [
                .. from file in new DirectoryInfo(options.Folder).EnumerateFiles($"{_prefix}*.tsv")
                   let digits = file.Name[_prefix.Length..^4]
                   where digits.Length == 10 && digits.All(char.IsAsciiDigit)
                   let number = long.Parse(digits, CultureInfo.InvariantCulture)
                   orderby number descending
                   select (number, file),
            ];
        }
        catch (DirectoryNotFoundException)
        {
            return [];
        }
    }

    /// <summary>Writes all of the lines, or none.</summary>
    public void Append(ReadOnlySpan<byte> lines)
    {
        // After a start, the last file may end in half a line, so it is not continued.
        if (_current is null || new FileInfo(_current) is not { Exists: true } present || present.Length + lines.Length > _fileOctets)
        {
            _number = MakeRoom(Math.Max(_fileOctets, lines.Length));
            _current = Path.Combine(options.Folder, string.Create(CultureInfo.InvariantCulture, $"{_prefix}{_number:D10}.tsv"));
        }

        var how = new FileStreamOptions { Mode = FileMode.OpenOrCreate, Access = FileAccess.Write, Share = FileShare.ReadWrite, BufferSize = 0 };
        if (!OperatingSystem.IsWindows())
        {
            how.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        using var file = new FileStream(_current, how);
        var end = file.Seek(0, SeekOrigin.End);
        try
        {
            file.Write(lines);
        }
        catch (IOException)
        {
            file.SetLength(end);
            throw;
        }

        Volatile.Write(ref _written, _number);
    }

    private static Span<byte> TryRead(FileInfo file, int length, bool isTail)
    {
        try
        {
            return Read(file, new byte[length], isTail ? Math.Max(0, file.Length - length) : 0);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    // Deletes the oldest files, and returns the number of the next. No number is used twice, so a missing one shows that a file was deleted.
    private long MakeRoom(long octets)
    {
        System.IO.Directory.CreateDirectory(options.Folder);
        var files = List();
        foreach (var (_, file) in files.Where(one => (octets += one.File.Length) > options.MaxOctets))
        {
            file.Delete();
        }

        return Math.Max(files is [var last, ..] ? last.Number : 0, _written) + 1;
    }
}
