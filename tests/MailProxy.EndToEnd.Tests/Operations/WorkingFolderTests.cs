using System.Text.Json;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Operations;

/// <summary>By default, ASP.NET reads appsettings.json from the working folder, and watches all folders below it.</summary>
public sealed class WorkingFolderTests
{
    [Fact]
    public async Task A_store_with_an_HTTP_listener_neither_reads_nor_watches_its_working_folder()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "needs /proc");
        using var folder = new TempDirectory();
        await File.WriteAllTextAsync(folder.File("appsettings.json"), "the settings of another program");
        await File.WriteAllTextAsync(folder.File("master"), "master-secret\n");
        await File.WriteAllTextAsync(folder.File("store.json"), JsonSerializer.Serialize(new
        {
            Node = new { Name = "store-1", HostName = "store-1.test" },
            Store = new { Data = "data" },
            Listeners = new[]
            {
                new { Protocol = "imap", Address = "127.0.0.1", Port = 0, Tls = "none" },
                new { Protocol = "http", Address = "127.0.0.1", Port = 0, Tls = "none" },
            },
            Access = new { MasterUser = "proxy", MasterPasswordFile = "master", AllowClearText = true },
        }));

        string[] inFolder = ["sh", "-c", "cd \"$0\" && exec \"$@\"", folder.Path];
        await using var store = MailProxyProcess.StartWithin(inFolder, "store", "--config", folder.File("store.json"));

        await store.SeeAsync("Store store-1 serves");
        Assert.DoesNotContain(new DirectoryInfo($"/proc/{store.Id}/fd").GetFileSystemInfos(), file => file.LinkTarget == "anon_inode:inotify");
    }
}
