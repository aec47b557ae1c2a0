namespace MailProxy.Proxy.History;

/// <summary>The numbered files of one node's history. One thread writes, and any thread may list them.</summary>
internal sealed class HistoryFiles(HistoryOptions options, string node)
{
    /// <summary>A search reads a whole file into memory.</summary>
    public const int LargestFile = 4_000_000;

    private readonly string _prefix = $"mail-{Uri.EscapeDataString(node)}-";
    private readonly long _fileOctets = Math.Min(LargestFile, options.MaxOctets / 16);
    private string? _current;

    /// <summary>Lists the files, the newest first.</summary>
    public List<(long Number, FileInfo File)> List() => !System.IO.Directory.Exists(options.Folder) ? [] :
    [
        .. from file in new DirectoryInfo(options.Folder).EnumerateFiles($"{_prefix}*.tsv")
           let digits = file.Name[_prefix.Length..^4]
           where digits.Length == 10 && digits.All(char.IsAsciiDigit)
           let number = long.Parse(digits, CultureInfo.InvariantCulture)
           orderby number descending
           select (number, file),
    ];

    /// <summary>Writes all of the lines, or none.</summary>
    public void Append(ReadOnlySpan<byte> lines)
    {
        // After a start, the last file may end in half a line, so it is not continued.
        if (_current is null || new FileInfo(_current) is not { Exists: true } present || present.Length + lines.Length > _fileOctets)
        {
            _current = MakeRoom(Math.Max(_fileOctets, lines.Length));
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
    }

    // Deletes the oldest files, and returns the name of the next.
    private string MakeRoom(long octets)
    {
        System.IO.Directory.CreateDirectory(options.Folder);
        var files = List();
        foreach (var (_, file) in files.Where(one => (octets += one.File.Length) > options.MaxOctets))
        {
            file.Delete();
        }

        return Path.Combine(options.Folder, string.Create(CultureInfo.InvariantCulture, $"{_prefix}{(files is [var last, ..] ? last.Number : 0) + 1:D10}.tsv"));
    }
}
