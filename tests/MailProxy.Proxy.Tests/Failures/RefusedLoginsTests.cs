using System.Net;
using MailProxy.Directory;
using MailProxy.Proxy.Failures;
using MailProxy.Proxy.Imap;
using MailProxy.Proxy.Tests.Rig;
using MailProxy.Testing;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MailProxy.Proxy.Tests.Failures;

public sealed class RefusedLoginsTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly RefusedLogins _logins;

    public RefusedLoginsTests() => _logins = new RefusedLogins(_time);

    [Theory]
    [InlineData(
        MailProtocol.Imap, "i ID (\"name\" \"Thunderbird\" \"version\" \"128.5\" \"os\" NIL)", "i OK *", "a LOGIN Bob wrong", "a NO *", "Thunderbird 128.5")]
    [InlineData(MailProtocol.Submission, "EHLO laptop.example", "250 *", "AUTH PLAIN AEJvYgB3cm9uZw==", "535 *", "laptop.example")]
    [InlineData(MailProtocol.Pop3, "CAPA", ".", "USER Bob\r\nPASS wrong", "-ERR *", null)]
    public async Task A_refused_login_is_kept_with_name_address_reason_and_program(
        MailProtocol protocol, string hello, string heard, string login, string refused, string? program)
    {
        await using var rig =
            new ProxyRig(RigTransport.Portable) { Users = new VerdictDirectory(_ => new AuthenticationResult(AuthenticationOutcome.WrongPassword)) };
        var client = await rig.ConnectAsync(protocol);
        await client.SendLineAsync(hello);
        await client.ExpectUntilAsync(heard);
        await client.SendLineAsync(login);
        await client.ExpectUntilAsync(refused);
        var kept = Assert.Single(rig.Node.RefusedLogins.Of(_ => true, 10));
        Assert.Equal(("Bob", null, "bad_credentials", program), (kept.Name, kept.User, kept.Reason, kept.Program));
        Assert.Equal((rig.Time.GetUtcNow(), "127.0.0.1"), (kept.Last, kept.Client!.Address.ToString()));
        Assert.DoesNotContain("wrong\"", kept.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void Repeated_refusals_are_one_entry_with_a_count()
    {
        Add("alice", "192.0.2.1");
        Add("alice", "192.0.2.2");
        _time.Advance(TimeSpan.FromMinutes(1));
        Add("Alice", "192.0.2.1");
        var all = _logins.Of(_ => true, 10);
        Assert.Equal([("Alice", 2), ("alice", 1)], all.Select(login => (login.Name, login.Count)));
        Assert.Equal(TimeSpan.FromMinutes(1), all[0].Last - all[0].First);
        Assert.Single(_logins.Of(_ => true, 1));
    }

    [Fact]
    public void Different_programs_at_one_address_are_counted_apart()
    {
        Add("alice", "192.0.2.1", "Old phone");
        Add("alice", "192.0.2.1", "Thunderbird");
        Add("alice", "192.0.2.1", "Old phone");
        Assert.Equal([("Old phone", 2), ("Thunderbird", 1)], _logins.Of(_ => true, 10).Select(login => (login.Program, login.Count)));
    }

    [Theory]
    [InlineData("alice", "imap", "192.0.2.1", "Thunderbird", true)]
    [InlineData("ALICE", "imaps", "198.51.100.9", "Thunderbird", true)]
    [InlineData("alice", "imaps", "192.0.2.1", null, true)]
    [InlineData("alice", "imaps", "198.51.100.9", null, false)]
    [InlineData("alice", "imaps", "192.0.2.1", "Old phone", false)]
    [InlineData("alice", "submission", "192.0.2.1", null, false)]
    [InlineData("bob", "imaps", "192.0.2.1", "Thunderbird", false)]
    public void A_later_login_by_the_same_program_or_from_the_same_address_settles_a_refusal(
        string name, string protocol, string client, string? program, bool isSettled)
    {
        Add("alice ", "192.0.2.1", "Thunderbird");
        _time.Advance(TimeSpan.FromMinutes(1));
        _logins.Settle(name, protocol, new IPEndPoint(IPAddress.Parse(client), 2), program);
        Assert.Equal(isSettled ? _time.GetUtcNow() : null, Assert.Single(_logins.Of(_ => true, 10)).LoggedIn);

        // The entry notes that a successful login followed the refusal. A new refusal clears that note.
        Add("alice ", "192.0.2.1", "Thunderbird");
        Assert.Null(Assert.Single(_logins.Of(_ => true, 10)).LoggedIn);
    }

    [Fact]
    public void An_address_displaces_only_its_own_entries_and_the_total_is_limited()
    {
        Add("alice", "192.0.2.1");
        for (var number = 0; number < 10_000; number++)
        {
            Add($"user{number}", "198.51.100.1");
        }

        Assert.Equal(RefusedLogins.MostOfAnAddress + 1, _logins.Of(_ => true, int.MaxValue).Count);
        Assert.Single(_logins.Of(login => login.Name == "alice", 10));
        Assert.Equal("user9999", _logins.Of(_ => true, 1)[0].Name);
        for (var number = 0; number < 2 * RefusedLogins.Most; number++)
        {
            Add("carol", new IPAddress(0x0A000000L + number).ToString());
        }

        Assert.Equal(RefusedLogins.Most, _logins.Of(_ => true, int.MaxValue).Count);
    }

    [Theory]
    [InlineData("(\"name\" \"iPhone Mail\" \"version\" \"22B83\")", "iPhone Mail 22B83")]
    [InlineData("(\"VERSION\" \"2\" \"Name\" \"K-9\")", "K-9 2")]
    [InlineData("(\"name\" NIL \"version\" \"2\")", null)]
    [InlineData("(\"name\" \"x\u0007y\")", "x\\u0007y")]
    [InlineData("NIL", null)]
    [InlineData("()", null)]
    [InlineData("(\"name\"", null)]
    [InlineData("", null)]
    public void The_programs_name_is_read_from_id(string arguments, string? program) =>
        Assert.Equal(program, ImapProgramName.Of(System.Text.Encoding.UTF8.GetBytes(arguments)));

    private void Add(string name, string client, string? program = null) => _logins.Add(
        new RefusedLogin(
            default, _time.GetUtcNow(), 1, "imaps", "id", new IPEndPoint(IPAddress.Parse(client), 1), name, null, ProxyFailure.BadCredentials, "", program));
}
