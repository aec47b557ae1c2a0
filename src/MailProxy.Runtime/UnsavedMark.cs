using System.Globalization;

namespace MailProxy.Runtime;

/// <summary>
/// Tells the next process that this one may have had records that never reached the disk. The mark is an empty file with a time in its name, because a
/// full disk still takes that. Its process keeps it open, so the mark of a process that still runs is left alone. Not thread-safe.
/// </summary>
/// <param name="prefix">The mark's path without the time.</param>
public sealed class UnsavedMark(string prefix) : IDisposable
{
    private readonly string _folder = Path.GetDirectoryName(Path.GetFullPath(prefix))!;
    private readonly List<string> _abandoned = [];
    private FileStream? _own;

    /// <summary>Returns the earliest time of the marks that ended processes have left, or null if there is none.</summary>
    public DateTimeOffset? FindAbandoned()
    {
        var times = new List<long>();
        var name = Path.GetFileName(prefix);
        _abandoned.Clear();
        Try(() =>
        {
            foreach (var path in Directory.EnumerateFiles(_folder, $"{name}*"))
            {
                var digits = Path.GetFileName(path)[name.Length..];
                if (digits.Length <= 14 && long.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var time) && !IsHeld(path))
                {
                    times.Add(time);
                    _abandoned.Add(path);
                }
            }
        });
        return times.Count == 0 ? null : DateTimeOffset.FromUnixTimeMilliseconds(times.Min());
    }

    /// <summary>Call this once their gap is on the disk.</summary>
    public void DeleteAbandoned()
    {
        _abandoned.ForEach(path => Try(() => File.Delete(path)));
        _abandoned.Clear();
    }

    /// <summary>Makes the mark, unless it exists. If the disk refuses even that, the next call tries again.</summary>
    /// <param name="since">No earlier record can be lost.</param>
    public void Set(DateTimeOffset since)
    {
        if (_own is not null && File.Exists(_own.Name))
        {
            return;
        }

        Dispose();
        Try(() =>
        {
            Directory.CreateDirectory(_folder);
            var path = prefix + since.ToUnixTimeMilliseconds().ToString(CultureInfo.InvariantCulture);
            _own = new FileStream(path, FileMode.OpenOrCreate, FileAccess.Read, FileShare.Read | FileShare.Delete);
        });
    }

    /// <summary>Deletes the mark, because all records are on the disk.</summary>
    public void Clear()
    {
        if (_own is { Name: var path })
        {
            Try(() => File.Delete(path));
        }

        Dispose();
    }

    /// <summary>Leaves the mark for the next process.</summary>
    public void Dispose()
    {
        _own?.Dispose();
        _own = null;
    }

    private static bool IsHeld(string path)
    {
        try
        {
            File.OpenHandle(path, FileMode.Open, FileAccess.Read, FileShare.None).Dispose();
            return false;
        }
        catch (IOException)
        {
            return true;
        }
    }

    private static void Try(Action work)
    {
        try
        {
            work();
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // The records themselves cannot be written there either, which their owner reports.
        }
    }
}
