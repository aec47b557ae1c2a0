using MailProxy.EndToEnd.Tests.Dovecot;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.SameAnswers;

/// <summary>A Dovecot whose answers the tests compare with those of our store. Clients connect to it directly.</summary>
public sealed class OtherServer : IAsyncLifetime
{
    // Dovecot's unprivileged processes must be able to traverse the folder.
    private const UnixFileMode Passable = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute | UnixFileMode.GroupExecute
        | UnixFileMode.OtherExecute;

    private readonly TempDirectory _folder = new();
    private DovecotServer? _server;

    /// <summary>Logs in as a new user that no other test uses.</summary>
    internal Task<ImapTalk> LogInAsync() => ImapTalk.LogInAsync(_server!.Options.FirstPort + 43, Guid.NewGuid().ToString("N"), DovecotOptions.UserPassword);

    public async ValueTask InitializeAsync()
    {
        if (Programs.Has("dovecot"))
        {
            File.SetUnixFileMode(_folder.Path, Passable);
            _server = new DovecotServer(new DovecotOptions(_folder.File("dovecot"), PortBase.FindForDovecot(), DovecotTls.None));
            await _server.InstallAsync(new TestAuthority());
        }
    }

    public async ValueTask DisposeAsync()
    {
        await (_server?.DisposeAsync() ?? ValueTask.CompletedTask);
        _folder.Dispose();
    }
}
