using System.Diagnostics;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;

namespace MailProxy.EndToEnd.Tests.Fail2ban;

/// <summary>Debian's fail2ban with the filter, jail and action that MailProxy ships. It reads a log file, and writes blocked-networks in its folder.</summary>
internal sealed class Fail2banServer : WatchedProcess
{
    private Fail2banServer(ProcessStartInfo start)
        : base(start)
    {
    }

    /// <summary>Starts fail2ban.</summary>
    /// <param name="folder">The folder for fail2ban's files.</param>
    /// <param name="log">The log file that fail2ban reads.</param>
    public static async Task<Fail2banServer> StartAsync(TempDirectory folder, string log)
    {
        var at = folder.File("fail2ban");
        foreach (var (name, text) in new Dictionary<string, string>
        {
            ["fail2ban.conf"] = $"""
                [Definition]
                loglevel = INFO
                logtarget = STDOUT
                syslogsocket = auto
                socket = {at}/socket
                pidfile = {at}/pid
                dbfile = None
                dbpurgeage = 1d
                dbmaxmatches = 10
                [Thread]
                stacksize = 0
                """,
            ["jail.conf"] = "[DEFAULT]",
            ["jail.local"] = $"""
                [mailproxy]
                backend = polling
                logpath = {log}
                """,
            ["action.d/mailproxy.conf"] = await File.ReadAllTextAsync(Shipped("action.conf")),
            ["action.d/mailproxy.local"] = $"[Init]\nfile = {folder.File("blocked-networks")}",
            ["jail.d/mailproxy.conf"] = await File.ReadAllTextAsync(Shipped("jail.conf")),
            ["filter.d/mailproxy.conf"] = await File.ReadAllTextAsync(Shipped("filter.conf")),
        })
        {
            System.IO.Directory.CreateDirectory(Path.GetDirectoryName(Path.Combine(at, name))!);
            await File.WriteAllTextAsync(Path.Combine(at, name), text + "\n");
        }

        return new Fail2banServer(new ProcessStartInfo(
            Programs.Find("fail2ban-server")!, ["-f", "-c", at, "-s", $"{at}/socket", "-p", $"{at}/pid", "start"]));
    }

    /// <summary>Returns the path of a file in deploy/fail2ban.</summary>
    public static string Shipped(string name)
    {
        var root = AppContext.BaseDirectory;
        while (!File.Exists(Path.Combine(root, "MailProxy.sln")))
        {
            root = Path.GetDirectoryName(root)!;
        }

        return Path.Combine(root, "deploy", "fail2ban", name);
    }
}
