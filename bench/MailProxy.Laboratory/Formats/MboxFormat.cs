using System.Text;
using MailProxy.Store.Engine.Disk;
using Microsoft.Win32.SafeHandles;

namespace MailProxy.Laboratory.Formats;

/// <summary>
/// One file for each mailbox. Each message begins with a "From " line. A Status header field marks a message as read. The test messages contain no further
/// "From " lines, so no quoting is needed. The subclasses differ in what a login does.
/// </summary>
internal abstract class MboxFormat(string folder) : IMailFormat
{
    public DiskFiles Files { get; } = new();

    protected static ReadOnlySpan<byte> From => "From sender Mon Mar  2 10:00:00 2026\n"u8;

    protected static ReadOnlySpan<byte> Status => "Status: RO\r\n"u8;

    public Task DeliverAsync(IReadOnlyList<string> users, byte[] message)
    {
        foreach (var path in users.Select(PathOf))
        {
            Locked(path, () =>
            {
                using var file = OpenOrCreate(path);
                Files.Write(file, [.. From, .. message, (byte)'\n'], RandomAccess.GetLength(file));
                Files.Sync(file);
            });
        }

        return Task.CompletedTask;
    }

    public Task<List<byte[]>> LogInAsync(string user, Func<int, bool> isDeleted) => Task.FromResult(LogIn(PathOf(user), isDeleted));

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    protected abstract List<byte[]> LogIn(string path, Func<int, bool> isDeleted);

    /// <summary>Finds the messages in a part of a mailbox file. <paramref name="offset"/> is the position of that part in the file.</summary>
    protected static List<MboxEntry> Parse(ReadOnlySpan<byte> octets, long offset)
    {
        List<MboxEntry> entries = [];
        for (var at = 0; at < octets.Length; at += entries[^1].Length)
        {
            var next = octets[at..].IndexOf("\nFrom sender "u8);
            entries.Add(new(offset + at, next < 0 ? octets.Length - at : next + 1, octets[(at + From.Length)..].StartsWith(Status)));
        }

        return entries;
    }

    /// <summary>Returns the message of an unread entry.</summary>
    protected static byte[] MessageIn(byte[] entry) => entry[From.Length..^1];

    protected static byte[] MarkedAsRead(ReadOnlySpan<byte> entry) =>
        entry[From.Length..].StartsWith(Status) ? entry.ToArray() : [.. From, .. Status, .. entry[From.Length..]];

    protected byte[] Read(SafeFileHandle file, long offset, long length)
    {
        var octets = new byte[length];
        return octets[..Files.Read(file, octets, offset)];
    }

    protected SafeFileHandle OpenOrCreate(string path) => File.Exists(path) ? Files.Open(path, FileAccess.ReadWrite) : Files.Create(path);

    /// <summary>Does the work under a dotlock. To be safe on NFS, it creates a private file and hard-links it to the lock's name.</summary>
    protected void Locked(string path, Action work)
    {
        using (var own = Files.Create(path + ".own"))
        {
            Files.Write(own, Encoding.ASCII.GetBytes($"{Environment.ProcessId}\n"), 0);
        }

        Files.Link(path + ".own", path + ".lock");
        Files.Remove(path + ".own");
        work();
        Files.Remove(path + ".lock");
    }

    private string PathOf(string user) => Path.Combine(folder, user);
}

/// <summary>A message in a mailbox file. It begins with its "From " line, and ends before the next "From " line.</summary>
internal readonly record struct MboxEntry(long Offset, int Length, bool IsRead);
