using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Shipped;

/// <summary>Follows docs/first-proxy.md and docs/from-nginx.md, from installing the package to the first login.</summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class FirstPagesTests : IDisposable
{
    private readonly TempDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task One_dovecot_is_behind_one_proxy_after_four_commands()
    {
        var commands = PageBlock.Read("first-proxy.md", "Four commands")[0];
        Assert.Equal(4, commands.Text.Split('\n', StringSplitOptions.RemoveEmptyEntries).Length);

        // The shell functions supply the input that a reader would type.
        var told = await PageMachine.FollowAsync(
            _folder.Path,
            """
            apt() { command apt "$@" --yes --no-install-recommends; }
            mailproxy() { printf 'mail.example.org\n\ndovecot.example.org\n\n\ny\n' | command mailproxy "$@"; }
            """,
            [commands]);
        Assert.Contains("dovecot.example.org has a self-signed certificate", told, StringComparison.Ordinal);
        Assert.DoesNotContain("Warning", told, StringComparison.Ordinal);
        Assert.EndsWith("INBOX", told, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_service_of_nginx_serves_the_proxy_after_the_commands_of_one_page()
    {
        ForeignProgram.Require("python3");
        var service = Assert.Single(PageBlock.Read("from-nginx.md", "A service to try it with"));
        var before = $$"""
            apt() { command apt "$@" --yes --no-install-recommends; }
            nginx() { true; }
            cat > auth.py <<'END-OF-FILE'
            {{service.Text}}
            END-OF-FILE
            systemd-run python3 /root/auth.py
            until (exec 3<>/dev/tcp/127.0.0.1/9000) 2>/dev/null; do sleep 0.1; done
            """;

        // nginx has no TLS to its stores, so a Dovecot behind it takes passwords in clear.
        var told = await PageMachine.FollowAsync(
            _folder.Path, before, [.. PageBlock.Read("from-nginx.md", "Set it up"), .. PageBlock.Read("from-nginx.md", "Log in")],
            dovecotSettings: "disable_plaintext_auth = no");
        Assert.Contains("verdict: Authenticated", told, StringComparison.Ordinal);
        Assert.Contains("server 192.0.2.7:143", told, StringComparison.Ordinal);
        Assert.DoesNotContain("Note:", told, StringComparison.Ordinal);
        Assert.Contains("INBOX", told, StringComparison.Ordinal);
    }
}
