using MailProxy.Directory.Providers.Ldap;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.Directory.Tests.Providers.Ldap;

[Trait(Tier.Name, Tier.Servers)]
public sealed class WrongPasswordsTests : IAsyncDisposable
{
    private const string Alice = "uid=alice,dc=example,dc=org";

    private readonly LdapDouble _server = new();
    private readonly TimerList _time = new();
    private string _password = "secret";

    public WrongPasswordsTests()
    {
        _server.Bind = (_, password) => password == _password ? new BindReply(0) : new BindReply(49);
        Change("20260101000000Z");
    }

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    [Fact]
    public async Task A_telephone_with_an_old_password_costs_four_binds_a_day()
    {
        await using var directory = await StartAsync();
        var binds = new List<int>();
        for (var minute = 0; minute < 24 * 60; minute++)
        {
            Assert.Equal(AuthenticationOutcome.WrongPassword, await LoginAsync(directory, "last year's"));
            binds.Add(_server.Binds.Count);
            _time.Advance(TimeSpan.FromMinutes(1));
        }

        Assert.Equal(4, binds[^1]);
        Assert.Equal(2, binds[30]);
    }

    [Fact]
    public async Task A_right_password_that_was_refused_for_a_while_is_not_remembered_as_wrong()
    {
        await using var directory = await StartAsync();
        Assert.Equal(AuthenticationOutcome.Authenticated, await LoginAsync(directory, "secret"));
        _password = "nobody's while it is locked";
        Assert.Equal(AuthenticationOutcome.WrongPassword, await LoginAsync(directory, "secret"));
        _password = "secret";
        Assert.Equal(AuthenticationOutcome.Authenticated, await LoginAsync(directory, "secret"));
    }

    [Fact]
    public async Task A_corrected_password_counts_at_once_on_the_telephone_and_in_the_directory()
    {
        await using var directory = await StartAsync();
        Assert.Equal(AuthenticationOutcome.WrongPassword, await LoginAsync(directory, "new"));
        Assert.Equal(AuthenticationOutcome.Authenticated, await LoginAsync(directory, "secret"));
        _password = "new";
        Change("20260102000000Z");
        Assert.Equal(AuthenticationOutcome.Authenticated, await LoginAsync(directory, "new"));
    }

    [Fact]
    public async Task Without_the_time_of_changes_the_pause_is_ten_minutes()
    {
        _server.Add(Alice, ("mail", ["alice@example.org"]));
        await using var directory = await StartAsync();
        await LoginAsync(directory, "new");
        _time.Advance(TimeSpan.FromMinutes(9));
        await LoginAsync(directory, "new");
        Assert.Single(_server.Binds);
        _password = "new";
        _time.Advance(TimeSpan.FromMinutes(1));
        Assert.Equal(AuthenticationOutcome.Authenticated, await LoginAsync(directory, "new"));
    }

    [Fact]
    public async Task A_temporarily_locked_user_is_checked_again()
    {
        _server.Add(Alice, ("mail", ["alice@example.org"]), ("modifyTimestamp", ["20260101000000Z"]), ("pwdAccountLockedTime", ["20260101000000Z"]));
        _password = "nobody's while it is locked";
        await using var directory = await StartAsync();
        Assert.Equal(AuthenticationOutcome.WrongPassword, await LoginAsync(directory, "secret"));
        _password = "secret";
        Assert.Equal(AuthenticationOutcome.Authenticated, await LoginAsync(directory, "secret"));
    }

    [Fact]
    public async Task A_flushed_user_is_looked_up_again()
    {
        await using var directory = await StartAsync();
        await LoginAsync(directory, "new");
        Assert.Equal(1, directory.Forget("Alice@example.org"));
        await LoginAsync(directory, "new");
        Assert.Equal(2, _server.Binds.Count);
    }

    [Theory]
    [InlineData("ghost@example.org", "wrong")]
    [InlineData("alice@example.org", "last year's")]
    public async Task A_refusal_without_a_bind_takes_as_long_as_a_bind(string user, string password)
    {
        var pause = TimeSpan.FromMilliseconds(321);
        _server.Bind = (_, _) =>
        {
            _time.Advance(pause);
            return new BindReply(49);
        };
        await using var directory = await StartAsync();
        await LoginAsync(directory, "last year's");

        var asking = directory.LoginAsync(user, password);
        await Eventually.TrueAsync(() => _time.Timers.Contains(pause), between: () => Assert.False(asking.IsCompleted));

        Assert.False(asking.IsCompleted);
        _time.Advance(pause);
        await asking;
    }

    [Fact]
    public async Task Without_remembered_passwords_each_attempt_is_a_bind()
    {
        await using var directory = await Doubles.StartAsync(_server, options => options.WrongPasswords = TimeSpan.Zero, time: _time);
        await LoginAsync(directory, "new");
        await LoginAsync(directory, "new");
        Assert.Equal(2, _server.Binds.Count);
    }

    private void Change(string when) => _server.Add(Alice, ("mail", ["alice@example.org"]), ("modifyTimestamp", [when]));

    private Task<LdapUserDirectory> StartAsync() => Doubles.StartAsync(_server, time: _time);

    private static async Task<AuthenticationOutcome> LoginAsync(LdapUserDirectory directory, string password) =>
        (await directory.LoginAsync("alice@example.org", password)).Outcome;
}
