using System.Text;

namespace MailProxy.Operations.Audit;

/// <summary>A node's audit lines on its disk, one JSON object a line. A full file gets the next free number, and is never deleted.</summary>
/// <param name="largestFile">In octets. The default is about 40,000 lines.</param>
internal sealed class AuditFile(string path, long largestFile = 8_000_000)
{
    /// <summary>Returns the lines of the last two files, the oldest first. A line that a crash has damaged is left out.</summary>
    /// <exception cref="IOException">A file cannot be read.</exception>
    public IEnumerable<AuditLine> Read() =>
        new[] { $"{path}.{LastNumber()}", path }.Where(File.Exists).SelectMany(File.ReadLines).Select(Parse).OfType<AuditLine>();

    /// <summary>When this returns, the lines survive a crash.</summary>
    /// <exception cref="IOException">The lines were not written.</exception>
    public void Append(IEnumerable<AuditLine> lines)
    {
        System.IO.Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        if (new FileInfo(path) is { Exists: true } current && current.Length >= largestFile)
        {
            File.Move(path, $"{path}.{LastNumber() + 1}");
        }

        var how = new FileStreamOptions { Mode = FileMode.OpenOrCreate, Access = FileAccess.ReadWrite, Share = FileShare.ReadWrite };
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

        file.Write(Encoding.UTF8.GetBytes(string.Concat(lines.Select(line => JsonSerializer.Serialize(line, OperationJson.Line) + "\n"))));
        file.Flush(flushToDisk: true);
    }

    private int LastNumber()
    {
        var folder = new DirectoryInfo(Path.GetDirectoryName(path)!);
        var last = 0;
        foreach (var file in folder.Exists ? folder.GetFiles($"{Path.GetFileName(path)}.*") : [])
        {
            if (int.TryParse(file.Extension.TrimStart('.'), NumberStyles.None, CultureInfo.InvariantCulture, out var number))
            {
                last = Math.Max(last, number);
            }
        }

        return last;
    }

    private static AuditLine? Parse(string text)
    {
        try
        {
            var line = JsonSerializer.Deserialize<AuditLine>(text, OperationJson.Line);
            return line is { Node: not null, Operator: not null, Command: not null, Result: not null } ? line : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
