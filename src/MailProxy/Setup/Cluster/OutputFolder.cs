using System.Security.Cryptography;

namespace MailProxy.Setup.Cluster;

/// <summary>The folder that <c>init cluster</c> writes. It remembers what it wrote, and so leaves alone what an operator changed.</summary>
internal sealed class OutputFolder : IDisposable
{
    private const string Record = ".written.json";
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private readonly string _path;
    private readonly FileStream _lock;

    // The SHA-256 of each file as it was written, by its path below the folder.
    private readonly Dictionary<string, string> _digests;

    /// <exception cref="IOException">The folder has other files, or another command works on it.</exception>
    public OutputFolder(string path)
    {
        _path = path;
        if (!File.Exists(PathOf(Record)))
        {
            if (System.IO.Directory.Exists(path) && System.IO.Directory.EnumerateFileSystemEntries(path).Any())
            {
                throw new IOException($"{path} has files, but lacks {Record}. Put back the whole folder, or rename the cluster's file.");
            }

            Write(Record, "{}"u8.ToArray());
        }

        _lock = new(PathOf(".lock"), FileMode.OpenOrCreate, FileAccess.Write, FileShare.None);
        try
        {
            _digests = JsonSerializer.Deserialize<Dictionary<string, string>>(Read(Record)) ?? [];
        }
        catch (JsonException exception)
        {
            _lock.Dispose();
            throw new IOException($"{PathOf(Record)} is damaged. Put it back from your backup.", exception);
        }
    }

    /// <summary>The files that were ever written.</summary>
    public IReadOnlyCollection<string> Known => _digests.Keys;

    public string PathOf(string name) => Path.Combine(_path, name);

    public byte[]? Read(string name) => File.Exists(PathOf(name)) ? File.ReadAllBytes(PathOf(name)) : null;

    public bool IsEdited(string name) => Read(name) is { } octets && DigestOf(octets) != _digests.GetValueOrDefault(name);

    /// <summary>Writes a file, unless it has this content or an operator's.</summary>
    public FileFate Update(string name, byte[] content)
    {
        var present = Read(name) is { } octets ? DigestOf(octets) : null;
        if (present == DigestOf(content))
        {
            _digests[name] = present;
            return FileFate.Same;
        }

        if (IsEdited(name))
        {
            return FileFate.Edited;
        }

        // The operator's own CA may have signed this key.
        if (present is not null && Path.GetExtension(name) == ".key" && IsEdited(Path.ChangeExtension(name, "crt")))
        {
            return FileFate.Same;
        }

        Replace(name, content);
        return FileFate.Written;
    }

    public void Replace(string name, byte[] content)
    {
        Write(name, content);
        _digests[name] = DigestOf(content);
    }

    /// <summary>Deletes a file that is as it was written. Such a file is a copy of a secret, or was made from the operator's.</summary>
    public bool Withdraw(string name)
    {
        if (!File.Exists(PathOf(name)) || IsEdited(name))
        {
            return false;
        }

        File.Delete(PathOf(name));
        return _digests.Remove(name);
    }

    /// <summary>Gives a file that is no longer used another name, if it exists.</summary>
    public void Retire(string name, string newName)
    {
        if (Read(name) is { } content)
        {
            Replace(newName, content);
            File.Delete(PathOf(name));
        }

        _digests.Remove(name);
    }

    public void SaveRecord() => Write(Record, JsonSerializer.SerializeToUtf8Bytes(_digests));

    public void Dispose() => _lock.Dispose();

    private static string DigestOf(byte[] content) => Convert.ToHexStringLower(SHA256.HashData(content));

    private void Write(string name, byte[] content)
    {
        ReplacedFile.Write(PathOf(name), stream => stream.Write(content));
        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(Path.GetDirectoryName(PathOf(name))!, OwnerOnly);
        }
    }
}

internal enum FileFate
{
    Same,
    Written,
    Edited,
}
