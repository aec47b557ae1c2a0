using System.Collections.Concurrent;
using System.Net;
using System.Reflection;
using MailKit.Net.Pop3;
using MailKit.Security;
using MailProxy.Store.Access;
using MailProxy.Store.Engine;
using MailProxy.Store.Pop3;
using MailProxy.Store.Tests.Engine;
using MailProxy.Store.Tests.Serving;
using MailProxy.Testing;
using MailProxy.Transport.Linux;
using MailProxy.Transport.Serving;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;
using static MailProxy.Store.Tests.Engine.TestStore;

namespace MailProxy.Store.Tests.Pop3;

/// <summary>POP3 on the Linux transport, whose threads must never wait for the disk.</summary>
public sealed class Pop3OnReactorTests
{
    [Fact]
    public async Task Only_a_login_to_an_inbox_in_memory_uses_the_engine_on_the_shared_thread()
    {
        Assert.SkipUnless(LinuxSupport.Problem is null, LinuxSupport.Problem ?? "");
        await using var store = await OpenAsync();
        var body = string.Concat(Enumerable.Repeat("a line of a message that does not fit into the socket\r\n", 200_000));
        await store.DeliverAsync($"Subject: large\r\n\r\n{body}", Alice);
        await store.ReopenAsync();
        using var password = new TemporaryFile("master password");
        var access = new StoreAccess(new AccessOptions { MasterUser = "proxy", MasterPasswordFile = password.FullName });
        ConcurrentQueue<string> onReactor = [];
        var pop3 = new Pop3Server(
            Watched.Of<IStoreEngine>(store.Engine, onReactor), access, new() { HostName = "store.test", StartTls = new(Certificates.ServerSettings) },
            NullLogger.Instance, TimeProvider.System);
        using var transport = new LinuxTransport(reactors: 1);
        await using var server = new ConnectionServer(
            transport, new IPEndPoint(IPAddress.Loopback, 0), pop3.ServeAsync, new ConnectionServerOptions(), NullLogger.Instance, TimeProvider.System);
        await server.BindAsync(Stop);

        using var first = await LogInAsync(server);
        await first.DisconnectAsync(quit: true, Stop);
        Assert.Empty(onReactor);

        using var second = await LogInAsync(server);
        using var message = await second.GetMessageAsync(0, Stop);
        await second.DeleteMessageAsync(0, Stop);
        await second.DisconnectAsync(quit: true, Stop);
        Assert.Equal(body, message.TextBody!.ReplaceLineEndings("\r\n"));
        Assert.Equal([nameof(IStoreEngine.OpenUserAsync), nameof(IUserMail.OpenAsync)], onReactor);

        using var third = await LogInAsync(server);
        Assert.Equal(0, third.Count);
    }

    private static async Task<Pop3Client> LogInAsync(ConnectionServer server)
    {
        var client = new Pop3Client { ServerCertificateValidationCallback = (_, certificate, _, _) => certificate!.Subject == "CN=store" };
        await client.ConnectAsync("127.0.0.1", ((IPEndPoint)server.BoundEndPoint).Port, SecureSocketOptions.StartTls, Stop);
        await client.AuthenticateAsync(new SaslMechanismPlain("proxy", "master password") { AuthorizationId = Alice }, Stop);
        return client;
    }

    /// <summary>Records when a reactor thread calls a method that could wait for the disk. All such methods take a CancellationToken.</summary>
    public class Watched : DispatchProxy
    {
        private object _inner = null!;
        private ConcurrentQueue<string> _onReactor = null!;

        internal static T Of<T>(T inner, ConcurrentQueue<string> onReactor)
            where T : class
        {
            var proxy = Create<T, Watched>();
            (((Watched)(object)proxy)._inner, ((Watched)(object)proxy)._onReactor) = (inner, onReactor);
            return proxy;
        }

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
        {
            if (args is [.., CancellationToken] && Thread.CurrentThread.Name?.StartsWith("mail reactor", StringComparison.Ordinal) == true)
            {
                _onReactor.Enqueue(targetMethod!.Name);
            }

            return targetMethod!.Invoke(_inner, args) switch
            {
                ValueTask<IUserMail> mail => new ValueTask<IUserMail>(WatchAsync(mail.AsTask())),
                ValueTask<IMailbox> mailbox => new ValueTask<IMailbox>(WatchAsync(mailbox.AsTask())),
                var other => other,
            };
        }

        private async Task<T> WatchAsync<T>(Task<T> opening)
            where T : class => Of(await opening, _onReactor);
    }
}
