using System.Collections.Frozen;
using System.Net.Sockets;
using MailProxy.Directory;
using MailProxy.Proxy.Tests.Rig;
using Xunit;

namespace MailProxy.Proxy.Tests.Relay;

public sealed class ReactorTurnsTests
{
    [Fact]
    public async Task Another_session_is_served_while_the_members_of_a_group_are_routed()
    {
        using var other = new TcpClient();
        var directory = new TwoAddresses(onGroup: () => other.Client.Send("RCPT TO:<other@example.net>\r\n"u8));
        await using var rig = new ProxyRig(RigTransport.Linux, reactors: 1) { Users = directory };
        var client = await rig.ConnectAsync(MailProtocol.Lmtp);
        await other.Client.ConnectAsync(rig.Server!.BoundEndPoint, TestContext.Current.CancellationToken);
        other.Client.Send("LHLO mx.example.net\r\nMAIL FROM:<me@example.net>\r\n"u8);
        using var replies = new StreamReader(other.GetStream());
        while (await replies.ReadLineAsync(TestContext.Current.CancellationToken) is { } line && line != "250 2.1.0 OK")
        {
        }

        await client.SendAsync("LHLO mx.example.net\r\nMAIL FROM:<me@example.net>\r\nRCPT TO:<all@example.org>\r\n");
        await client.ExpectUntilAsync("451 *");

        Assert.StartsWith("550 ", await replies.ReadLineAsync(TestContext.Current.CancellationToken), StringComparison.Ordinal);
        Assert.InRange(directory.ReadBeforeOther, 1, directory.Members.Read - 1);
    }

    private sealed class TwoAddresses(Action onGroup) : IUserDirectory
    {
        public CountedMembers Members { get; } =
            [.. Enumerable.Range(0, 50_000).Select(n => new DirectoryUser($"u{n}@example.org", "store-1", FrozenDictionary<string, string>.Empty))];

        public int ReadBeforeOther { get; private set; }

        public string? Unreadiness => null;

        public ValueTask<AuthenticationResult> AuthenticateAsync(AuthenticationRequest request, CancellationToken cancellationToken) =>
            throw new NotSupportedException("Nobody logs in.");

        public ValueTask<LookupResult> LookUpAsync(string address, CancellationToken cancellationToken)
        {
            if (address == "all@example.org")
            {
                onGroup();
                return new(new LookupResult(LookupOutcome.Found, Members));
            }

            ReadBeforeOther = Members.Read;
            return new(new LookupResult(LookupOutcome.NotOurDomain, []));
        }
    }

    private sealed class CountedMembers : List<DirectoryUser>, IEnumerable<DirectoryUser>
    {
        public int Read { get; private set; }

        IEnumerator<DirectoryUser> IEnumerable<DirectoryUser>.GetEnumerator()
        {
            foreach (var member in this)
            {
                Read++;
                yield return member;
            }
        }
    }
}
