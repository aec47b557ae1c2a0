using System.Diagnostics;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;

namespace MailProxy.EndToEnd.Tests.Shipped;

/// <summary>
/// A Dovecot that is set up with the commands and files of docs/dovecot.md, in order. The commands run with a private /etc, /run and /var, so they can create
/// users and write wherever the page says.
/// </summary>
internal sealed class PageDovecot : WatchedProcess
{
    private PageDovecot(ProcessStartInfo start)
        : base(start)
    {
    }

    /// <summary>True if this machine can run the test. It needs root, and a kernel that allows mounts in a private namespace.</summary>
    public static async Task<bool> IsPossibleAsync() =>
        OperatingSystem.IsLinux() && Programs.Has("dovecot") && Programs.Has("unshare")
        && (await ForeignProgram.RunAsync("unshare", ["--mount", "--pid", "--fork", "mount", "-t", "tmpfs", "tmpfs", "/run"])).ExitCode == 0;

    /// <summary>Follows the page, and waits until Dovecot listens.</summary>
    /// <param name="folder">
    /// The folder with the server's <c>tls.crt</c> and <c>tls.key</c>. The password of the proxies' account is written there to <c>master.password</c>.
    /// </param>
    /// <param name="own">Extra settings that the test needs, such as ports. They are appended to the page's configuration.</param>
    /// <param name="map">Replaces the page's addresses and ports with those of the test.</param>
    public static async Task<PageDovecot> StartAsync(string folder, string own, Func<string, string> map)
    {
        await File.WriteAllTextAsync(Path.Combine(folder, "own.conf"), own);
        var steps = PageBlock.Read("dovecot.md", "In Dovecot")
            .Select(block => block.Language == "sh" ? map(block.Text) : $"cat > {block.File} <<'END-OF-FILE'\n{map(block.Text)}END-OF-FILE\n");
        var script = Path.Combine(folder, "page.sh");
        await File.WriteAllTextAsync(script, $$"""
            set -eu
            cp -a /etc {{folder}}/etc && mount --bind {{folder}}/etc /etc
            mount -t tmpfs tmpfs /run
            mount -t tmpfs tmpfs /var && mkdir -p /var/lib/dovecot
            cp {{folder}}/tls.crt {{folder}}/tls.key /etc/dovecot/

            # The packages are installed, and there is no systemd.
            apt-get() { true; }
            systemctl() {
              cat {{folder}}/own.conf >> /etc/dovecot/dovecot.conf
              dovecot -F &
            }

            {{string.Concat(steps)}}
            cp /etc/dovecot/master.password {{folder}}/
            echo "The page is done."
            wait

            """);
        var process = new PageDovecot(new ProcessStartInfo("unshare", ["--mount", "--pid", "--fork", "--kill-child", "--mount-proc", "bash", script]));
        await process.SeeAsync("The page is done.");
        await process.SeeAsync("starting up for");
        return process;
    }
}
