using MailProxy.EndToEnd.Tests.Dovecot;
using MailProxy.EndToEnd.Tests.Installed;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;

namespace MailProxy.EndToEnd.Tests.Night;

/// <summary>A Dovecot with its own list of users, which can break in part. It needs root.</summary>
internal sealed class NightDovecot : IAsyncDisposable
{
    public const string Id = "dovecot";

    private const UnixFileMode Readable = (UnixFileMode)0b111_101_101;

    private readonly TempDirectory _folder = new();
    private readonly DovecotServer _server;

    public NightDovecot() => _server = new(new(_folder.File(Id), PortBase.FindForDovecot(), DovecotTls.Required)
    {
        UserFile = _folder.File("users"),
        Plugins = [DovecotPlugin.Quota],
        More = $$"""
            service imap {
              executable = imap postlogin
            }
            service postlogin {
              executable = script-login {{_folder.File("postlogin")}}
              unix_listener postlogin {
              }
            }
            """,
    });

    public static IReadOnlyList<string> Users { get; } = [.. Enumerable.Range(1, 20).Select(number => $"d{number}@example.org")];

    /// <summary>Further users, whose quota takes no message.</summary>
    public static IReadOnlyList<string> Full { get; } = [.. Enumerable.Range(1, 3).Select(number => $"full{number}@example.org")];

    public async Task StartAsync(InstalledCluster cluster)
    {
        File.SetUnixFileMode(_folder.Path, Readable);
        await File.WriteAllTextAsync(_folder.File("postlogin"), $"#!/bin/sh\n[ -e {_folder.File("slow")} ] && /bin/sleep 20\nexec \"$@\"\n");
        File.SetUnixFileMode(_folder.File("postlogin"), Readable);
        await KnowUsersAsync(true);
        await _server.InstallAsync(cluster.Issuer);
        await RegisterAsync(cluster);
    }

    public Task RegisterAsync(InstalledCluster cluster) => cluster.Consul.RegisterAsync(Id, new()
    {
        ["imap"] = $"{_server.Options.FirstPort + 43}",
        ["lmtp"] = $"{_server.Options.FirstPort + 24}",
        ["login"] = "master",
        ["tls"] = "starttls",
    });

    public Task KnowUsersAsync(bool knows) => File.WriteAllLinesAsync(
        _folder.File("users"),
        from user in knows ? Users.Concat(Full) : []
        select $"{user}:::::{_server.Options.Mail}/{user}::{(Full.Contains(user) ? "userdb_quota_rule=*:bytes=1" : "")}");

    public Task SlowLoginsAsync(bool areSlow) => areSlow ? File.WriteAllTextAsync(_folder.File("slow"), "") : Task.Run(() => File.Delete(_folder.File("slow")));

    /// <summary>Changes the mode of every second mailbox. Each must have had mail.</summary>
    public async Task ChangeHalfAsync(string mode) => (await ForeignProgram.RunAsync(
        "chmod", [mode, .. Users.Where((_, index) => index % 2 == 0).Select(user => $"{_server.Options.Mail}/{user}/Maildir/tmp")])).Expect(0);

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        _folder.Dispose();
    }
}
