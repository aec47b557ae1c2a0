using MailProxy.Store.Engine;
using MailProxy.Store.Imap;
using MailProxy.Store.Lmtp;
using MailProxy.Store.Mime;
using MailProxy.Transport.Portable;

namespace MailProxy.Warmup;

/// <summary>Warms up a store: delivers mail by LMTP and reads it by IMAP. The mail is in a temporary folder that is deleted afterwards.</summary>
internal sealed class StoreWarmup : WarmupRunner
{
    private readonly DirectoryInfo _folder;
    private readonly StoreEngine _engine;
    private readonly IMailTransport _transport;

    private StoreWarmup(DirectoryInfo folder, StoreEngine engine, TransportKind transport, TimeProvider time)
    {
        (_folder, _engine) = (folder, engine);
        _transport = TransportFactory.Create(transport, time, NullLogger.Instance);
        var password = Path.Combine(folder.FullName, "password");
        File.WriteAllText(password, WarmupScript.Password);
        var access = new StoreAccess(new AccessOptions { AllowClearText = true, MasterUser = WarmupScript.Master, MasterPasswordFile = password });
        foreach (var script in WarmupScript.ForStore)
        {
            Func<ConnectionContext, CancellationToken, Task> serve = script.Protocol switch
            {
                MailProtocol.Imap => new ImapServer(engine, access, new ImapServerOptions { HostName = "localhost" }, NullLogger.Instance, time).ServeAsync,
                _ => new LmtpServer(engine, access, new LmtpServerOptions { HostName = "localhost" }, NullLogger.Instance, time).ServeAsync,
            };
            var on = script.Protocol == MailProtocol.Lmtp ? _transport : new PortableTransport(time);
            Add(on, (served, stop) => serve(served.Connection, stop), script, tls: null, time);
        }
    }

    /// <exception cref="IOException">The temporary folder cannot be used.</exception>
    /// <param name="transport">The transport for LMTP.</param>
    public static async Task<WarmupRunner> OpenAsync(TransportKind transport, TimeProvider time)
    {
        var folder = System.IO.Directory.CreateTempSubdirectory("mailproxy-rehearsal-");
        try
        {
            var options = new StoreOptions { Data = Path.Combine(folder.FullName, "mail") };
            return new StoreWarmup(
                folder, await StoreEngine.OpenAsync(options, new MimeKitMessageAnalyzer(), NullLogger.Instance, time, CancellationToken.None), transport,
                time);
        }
        catch
        {
            folder.Delete(recursive: true);
            throw;
        }
    }

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        (_transport as IDisposable)?.Dispose();
        await _engine.DisposeAsync();
        _folder.Delete(recursive: true);
    }
}
