using MailProxy.Proxy.History;

namespace MailProxy.Operations.Audit;

/// <summary>A node's audit lines on its disk, one JSON object a line. A full file gets the next free number, and is never deleted.</summary>
/// <param name="largestFile">In octets. The default is about 40,000 lines.</param>
internal sealed class AuditFile(string path, long largestFile = 8_000_000)
{
    /// <summary>For <see cref="UnsavedMark"/>.</summary>
    public string MarkPrefix => $"{path}.unsaved-";

    /// <summary>Returns the lines of the last two files, the oldest first. A gap stands for damaged lines, and for older files.</summary>
    /// <param name="now">The end of a gap that no line follows.</param>
    /// <exception cref="IOException">A file cannot be read.</exception>
    public IEnumerable<AuditLine> Read(string node, DateTimeOffset now)
    {
        var number = LastNumber();
        var gap = number > 1 ? new RecordGap(GapCause.NotSearched, null, null) { Detail = $"{Path.GetFileName(path)}.{number - 1}" } : null;
        DateTimeOffset? last = null;
        foreach (var file in new[] { $"{path}.{number}", path }.Where(File.Exists))
        {
            foreach (var line in File.ReadLines(file).Select(Parse))
            {
                if (line is null)
                {
                    gap ??= new(GapCause.Damaged, last, null) { Detail = Path.GetFileName(file) };
                    continue;
                }

                if (gap is not null)
                {
                    yield return AuditLine.Of(gap with { Until = line.Time }, node, line.Time);
                }

                (gap, last) = (null, line.Time);
                yield return line;
            }
        }

        if (gap is not null)
        {
            yield return AuditLine.Of(gap with { Until = now }, node, now);
        }
    }

    /// <summary>When this returns, the lines survive a crash.</summary>
    /// <exception cref="IOException">None of the lines was written.</exception>
    public void Append(IEnumerable<AuditLine> lines)
    {
        System.IO.Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        if (new FileInfo(path) is { Exists: true } current && current.Length >= largestFile)
        {
            File.Move(path, $"{path}.{LastNumber() + 1}");
        }

        var how = new FileStreamOptions { Mode = FileMode.OpenOrCreate, Access = FileAccess.ReadWrite, Share = FileShare.ReadWrite, BufferSize = 0 };
        if (!OperatingSystem.IsWindows())
        {
            how.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        using var file = new FileStream(path, how);
        if (file.Length > 0)
        {
            // After a crash, the file may end in half a line.
            file.Seek(-1, SeekOrigin.End);
            if (file.ReadByte() != '\n')
            {
                file.WriteByte((byte)'\n');
            }
        }

        var end = file.Length;
        try
        {
            file.Write(Encoding.UTF8.GetBytes(string.Concat(lines.Select(line => JsonSerializer.Serialize(line, OperationJson.Line) + "\n"))));
            file.Flush(flushToDisk: true);
        }
        catch (IOException)
        {
            // All of the lines are written again later.
            file.SetLength(end);
            throw;
        }
    }

    private int LastNumber()
    {
        var last = 0;
        foreach (var file in Siblings())
        {
            if (int.TryParse(file.Extension.TrimStart('.'), NumberStyles.None, CultureInfo.InvariantCulture, out var number))
            {
                last = Math.Max(last, number);
            }
        }

        return last;
    }

    // Directory.Exists would also be false for a folder that the proxy may not read.
    private FileInfo[] Siblings()
    {
        try
        {
            return new DirectoryInfo(Path.GetDirectoryName(path)!).GetFiles($"{Path.GetFileName(path)}.*");
        }
        catch (DirectoryNotFoundException)
        {
            return [];
        }
    }

    private static AuditLine? Parse(string text)
    {
        try
        {
            var line = JsonSerializer.Deserialize<AuditLine>(text, OperationJson.Line);
            return line is { Node: not null, Operator: not null, Command: not null, Result: not null, Gap: null or { Detail: not null } } ? line : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
