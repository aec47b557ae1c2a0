using System.Net;
using MailProxy.Protocols.Smtp;
using MailProxy.Store.Access;
using MailProxy.Store.Engine;
using MailProxy.Store.Engine.Quota;
using MailProxy.Store.Lmtp;
using MailProxy.Store.Tests.Engine;
using MailProxy.Testing;
using MailProxy.Transport.Linux;
using MailProxy.Transport.Portable;
using MailProxy.Transport.Serving;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace MailProxy.Store.Tests.Lmtp;

/// <summary>LMTP on the Linux transport. All sessions of these tests share one thread.</summary>
public sealed class LmtpOnReactorTests : IAsyncLifetime
{
    private readonly CancellationTokenSource _patience = new(TimeSpan.FromSeconds(30));
    private LinuxTransport _transport = null!;
    private TestStore _store = null!;

    public async ValueTask InitializeAsync()
    {
        Assert.SkipUnless(LinuxSupport.Problem is null, LinuxSupport.Problem ?? "");
        _transport = new LinuxTransport(reactors: 1);
        _store = await TestStore.OpenAsync(options => options.RepeatWindow = TimeSpan.Zero);
    }

    public async ValueTask DisposeAsync()
    {
        _transport?.Dispose();
        await (_store?.DisposeAsync() ?? ValueTask.CompletedTask);
        _patience.Dispose();
    }

    [Theory]
    [InlineData(1, "DATA")]
    [InlineData(100, "DATA")]
    [InlineData(3_000, "DATA")]
    [InlineData(1, "BDAT")]
    [InlineData(100, "BDAT")]
    [InlineData(3_000, "BDAT")]
    public async Task Small_and_large_messages_arrive_one_after_the_other(int lines, string command)
    {
        await using var server = await ServeAsync(_store.Engine);
        await using var client = await ConnectAsync(server);
        var content = string.Concat(Enumerable.Range(0, lines).Select(number => $"line {number} of a message that has some more of them\r\n"));
        for (var i = 0; i < 3; i++)
        {
            await client.SendLineAsync("MAIL FROM:<>");
            await client.ExpectAsync("250 *");
            foreach (var user in new[] { TestStore.Alice, TestStore.Bob }.Take(1 + (i % 2)))
            {
                await client.SendLineAsync($"RCPT TO:<{user}>");
                await client.ExpectAsync("250 *");
            }

            if (command == "DATA")
            {
                await client.SendLineAsync("DATA");
                await client.ExpectAsync("354 *");
                await client.SendAsync(content + ".\r\n");
            }
            else
            {
                await client.SendAsync($"BDAT {content.Length / 2}\r\n{content[..(content.Length / 2)]}");
                await client.ExpectAsync("250 *");
                await client.SendAsync($"BDAT {content.Length - (content.Length / 2)} LAST\r\n{content[(content.Length / 2)..]}");
            }

            await client.ExpectAsync($"250 2.1.5 <{TestStore.Alice}> *");
            if (i % 2 == 1)
            {
                await client.ExpectAsync($"250 2.1.5 <{TestStore.Bob}> *");
            }
        }

        await using var inbox = await _store.MailboxAsync(TestStore.Alice);
        Assert.Equal([1u, 2u, 3u], TestStore.Uids(inbox));
        foreach (var uid in TestStore.Uids(inbox))
        {
            // The second message has no Delivered-To field, because several recipients share its file.
            var own = uid == 2 ? "" : $"Delivered-To: {TestStore.Alice}\r\n";
            Assert.Equal($"Return-Path: <>\r\n{own}{content}", await TestStore.ContentAsync(inbox, uid));
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_slow_disk_does_not_block_other_sessions(bool isReadAgain)
    {
        using var slow = new ManualResetEventSlim();
        await using var server = await ServeAsync(new SlowDisk(_store.Engine, slow, isReadAgain));
        await using var large = await ConnectAsync(server);
        await using var other = await ConnectAsync(server);
        await large.SendLineAsync("MAIL FROM:<>");
        await large.ExpectAsync("250 *");
        await large.SendLineAsync($"RCPT TO:<{TestStore.Alice}>");
        await large.ExpectAsync("250 *");
        var content = string.Concat(Enumerable.Repeat("a line\r\n", 4_000));
        if (isReadAgain)
        {
            // Before the last chunk arrives, the whole message is on disk and the session is back on its reactor thread.
            await large.SendAsync($"BDAT {content.Length}\r\n{content}");
            await large.ExpectAsync("250 *");
            await large.SendLineAsync("BDAT 0 LAST");
        }
        else
        {
            await large.SendLineAsync("DATA");
            await large.ExpectAsync("354 *");
            await large.SendAsync(content + ".\r\n");
        }

        await other.SendLineAsync("NOOP");
        await other.ExpectAsync("250 *");
        slow.Set();
        await large.ExpectAsync($"250 2.1.5 <{TestStore.Alice}> *");
        await large.SendLineAsync("NOOP");
        await large.ExpectAsync("250 2.0.0 OK");
    }

    private async Task<ConnectionServer> ServeAsync(IStoreEngine engine)
    {
        var lmtp = new LmtpServer(
            engine, new StoreAccess(new AccessOptions { AllowClearText = true }), new LmtpServerOptions { HostName = "store.test" }, NullLogger.Instance,
            TimeProvider.System);
        var server = new ConnectionServer(
            _transport, new IPEndPoint(IPAddress.Loopback, 0), lmtp.ServeAsync, new ConnectionServerOptions(), NullLogger.Instance, TimeProvider.System);
        await server.BindAsync(_patience.Token);
        return server;
    }

    private async Task<DialogueClient> ConnectAsync(ConnectionServer server)
    {
        var client = new DialogueClient(await new PortableTransport().ConnectAsync(server.BoundEndPoint, _patience.Token));
        await client.ExpectAsync("220 *");
        await client.SendLineAsync("LHLO proxy.test");
        while (!(await client.ReadLineAsync())!.StartsWith("250 ", StringComparison.Ordinal))
        {
            // Skip the extensions. Other tests check them.
        }

        return client;
    }

    /// <summary>An engine whose disk operations block until the test releases them.</summary>
    private sealed class SlowDisk(IStoreEngine engine, ManualResetEventSlim isOver, bool isReadAgain) : IStoreEngine
    {
        public bool KnowsRepeats => engine.KnowsRepeats;

        public bool ScriptsMaySend => engine.ScriptsMaySend;

        public UserSessions Sessions => engine.Sessions;

        public async ValueTask<IMessageDraft> BeginMessageAsync(CancellationToken cancellationToken) =>
            new Draft(await engine.BeginMessageAsync(cancellationToken), isOver, isReadAgain);

        public ValueTask<IReadOnlyList<string>> FilterAndDeliverAsync(
            IMessageDraft draft, FilterEnvelope envelope, IReadOnlyList<string> users, DeliveryId? id, CancellationToken cancellationToken) =>
            DeliverAsync(draft, users, id, cancellationToken);

        public ValueTask<IReadOnlyList<string>> DeliverAsync(
            IMessageDraft draft, IReadOnlyList<string> users, DeliveryId? id, CancellationToken cancellationToken) =>
            engine.DeliverAsync(((Draft)draft).Inner, users, id, cancellationToken);

        public ValueTask AwaitRepeatAsync(Xrepeat repeat, CancellationToken cancellationToken) =>
            engine.AwaitRepeatAsync(repeat, cancellationToken);

        public bool HasInboxAtHand(string user) => engine.HasInboxAtHand(user);

        public bool HasQuota(string user) => engine.HasQuota(user);

        public ValueTask<QuotaState?> ReadQuotaAsync(string user, CancellationToken cancellationToken) => engine.ReadQuotaAsync(user, cancellationToken);

        public bool KeepsNewMail(string user) => engine.KeepsNewMail(user);

        public void MustServe(string user) => engine.MustServe(user);

        public ValueTask<IUserMail> OpenUserAsync(string user, CancellationToken cancellationToken) => engine.OpenUserAsync(user, cancellationToken);

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;

        private sealed class Draft(IMessageDraft inner, ManualResetEventSlim isOver, bool isReadAgain) : IMessageDraft
        {
            public IMessageDraft Inner => inner;

            public long Size => inner.Size;

            public bool WaitsForDisk(int octets) => inner.WaitsForDisk(octets);

            public ValueTask WriteAsync(ReadOnlyMemory<byte> octets, CancellationToken cancellationToken)
            {
                if (!isReadAgain && inner.WaitsForDisk(octets.Length))
                {
                    isOver.Wait(cancellationToken);
                }

                return inner.WriteAsync(octets, cancellationToken);
            }

            public ValueTask CompleteAsync(CancellationToken cancellationToken)
            {
                if (isReadAgain && inner.WaitsForDisk(0))
                {
                    isOver.Wait(cancellationToken);
                }

                return inner.CompleteAsync(cancellationToken);
            }

            public ValueTask DisposeAsync() => inner.DisposeAsync();
        }
    }
}
