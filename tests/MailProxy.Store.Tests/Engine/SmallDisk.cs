using System.Diagnostics;
using System.Globalization;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.Store.Tests.Engine;

/// <summary>A file system that a test can fill: a tmpfs in the mount namespace of another process, reached through /proc.</summary>
internal sealed class SmallDisk : IAsyncDisposable
{
    private readonly Process _holder;
    private readonly string _mountPoint;

    private SmallDisk(Process holder, string mountPoint)
    {
        _holder = holder;
        _mountPoint = mountPoint;
        Folder = string.Create(CultureInfo.InvariantCulture, $"/proc/{holder.Id}/root{mountPoint}");
    }

    /// <summary>The path of the file system. It works in all processes of this user.</summary>
    public string Folder { get; }

    private string Filler => Path.Combine(Folder, "filler");

    /// <summary>Mounts a file system. Skips the test if that is not allowed.</summary>
    public static async Task<SmallDisk> MountAsync(int megabytes)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "mount namespaces are those of Linux");
        Assert.SkipUnless(Programs.Has("unshare"), "unshare is not installed");
        var mountPoint = Directory.CreateTempSubdirectory("mailproxy-disk-").FullName;
        var script = string.Create(CultureInfo.InvariantCulture, $"mount -t tmpfs -o size={megabytes}m tmpfs \"$0\" && echo mounted && exec cat");
        string[] namespaces = Environment.IsPrivilegedProcess ? ["--mount"] : ["--map-root-user", "--mount"];
        string[] command = [.. Namespaces.New(namespaces), "sh", "-c", script, mountPoint];
        var holder = Process.Start(new ProcessStartInfo(command[0], command[1..])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        var disk = new SmallDisk(holder, mountPoint);
        if (await holder.StandardOutput.ReadLineAsync(TestStore.Stop) != "mounted")
        {
            var reason = await holder.StandardError.ReadToEndAsync(TestStore.Stop);
            await disk.DisposeAsync();
            Assert.Skip($"no file system can be mounted here: {reason.Trim()}");
        }

        return disk;
    }

    /// <summary>Fills the disk with a file.</summary>
    public void Fill()
    {
        using FileStream filler = new(Filler, FileMode.Append, FileAccess.Write, FileShare.None, 0);
        for (var size = 1 << 20; size >= 4_096;)
        {
            try
            {
                filler.Write(new byte[size]);
            }
            catch (IOException)
            {
                size /= 4;
            }
        }
    }

    /// <summary>Deletes the file that fills the disk.</summary>
    public void Free() => File.Delete(Filler);

    public async ValueTask DisposeAsync()
    {
        _holder.StandardInput.Close();
        await _holder.WaitForExitAsync(CancellationToken.None);
        _holder.Dispose();
        Directory.Delete(_mountPoint);
    }
}
