using MailProxy.MoveApi;
using MailProxy.Store.Engine;
using Microsoft.Extensions.Time.Testing;
using Xunit;
using static MailProxy.Store.Tests.Engine.TestStore;

namespace MailProxy.Store.Tests.Moves;

/// <summary>Tests the list of users that a store serves, and the period in which it refuses new users.</summary>
public sealed class UserListTests : IAsyncLifetime
{
    private readonly FakeTimeProvider _time = new(new DateTimeOffset(2026, 11, 27, 12, 0, 0, TimeSpan.Zero));
    private MoveNode _node = null!;

    public async ValueTask InitializeAsync() => _node = await MoveNode.OpenAsync("store-1", _time);

    public async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        await _node.DisposeAsync();
    }

    [Fact]
    public async Task The_pages_list_every_user_once_with_the_size_of_their_mail()
    {
        // Names are sorted by their octets, even if one is a prefix of another or is not ASCII.
        string[] users = ["a@example.org", "a@example.org.test", "b@example.org", "z\u00FCrich@example.org"];
        foreach (var user in users)
        {
            await _node.Store.DeliverAsync("twelve chars", user);
            await _node.Store.DeliverAsync("x", user);
        }

        foreach (var limit in new[] { 1, 2, 3, 4, 5 })
        {
            var found = new List<StoreUser>();
            StoreUserPage page;
            do
            {
                page = await _node.Client.ListUsersAsync(found.Count == 0 ? "" : found[^1].User, limit, withSizes: true, Stop);
                Assert.InRange(page.Users.Count, 1, limit);
                found.AddRange(page.Users);
            }
            while (!page.IsLast);
            Assert.Equal(users.Select(user => new StoreUser(user, 2, 13)), found);
            Assert.Equal(("store-1", 4), (page.Store, page.MaxPulls));
        }

        Assert.All((await _node.Client.ListUsersAsync("", 10, withSizes: false, Stop)).Users, user => Assert.Equal((0, 0), (user.Messages, user.Octets)));
        Assert.True((await _node.Client.ListUsersAsync("zz", 10, withSizes: false, Stop)) is { IsLast: true, Users.Count: 1 });
    }

    [Fact]
    public async Task After_a_mark_only_new_users_are_listed_unless_the_mark_is_unknown()
    {
        await _node.Store.DeliverAsync("x", Alice);
        var mark = (await _node.Client.ListUsersAsync("", 10, withSizes: false, Stop)).Mark!;
        await _node.Store.DeliverAsync("x", Alice);
        await _node.Store.DeliverAsync("x", Bob);

        Assert.Equal([Bob], (await _node.Client.ListUsersAsync("", 10, withSizes: false, Stop, mark)).Users.Select(user => user.User));
        Assert.Equal([Alice, Bob], (await _node.Client.ListUsersAsync("", 10, withSizes: false, Stop, "other.1")).Users.Select(user => user.User));
    }

    [Fact]
    public async Task Fenced_and_staged_users_are_not_listed()
    {
        await using var target = await MoveNode.OpenAsync("store-2");
        await _node.Store.DeliverAsync("x", Alice);
        await _node.Store.DeliverAsync("x", Bob);
        var hold = (await _node.Client.HoldAsync(Alice, new HoldRequest("m-1", 60), Stop)).Hold!;
        await target.PullWellAsync(Alice, "m-1", _node);
        Assert.Empty((await target.Client.ListUsersAsync("", 10, withSizes: false, Stop)).Users);
        Assert.Equal([Alice, Bob], (await _node.Client.ListUsersAsync("", 10, withSizes: false, Stop)).Users.Select(user => user.User));

        await _node.Client.FenceAsync(Alice, new FenceRequest("m-1", hold, new("store-2", "store-2.test", 143, 110, 24)), Stop);
        await target.Client.ActivateAsync(Alice, new ActivateRequest("m-1", hold), Stop);

        Assert.Equal([Bob], (await _node.Client.ListUsersAsync("", 10, withSizes: false, Stop)).Users.Select(user => user.User));
        Assert.Equal([Alice], (await target.Client.ListUsersAsync("", 10, withSizes: false, Stop)).Users.Select(user => user.User));
    }

    [Fact]
    public async Task A_closed_store_refuses_only_new_users()
    {
        await _node.Store.DeliverAsync("x", Alice);
        Assert.True((await _node.Client.CloseToNewcomersAsync(new NewcomersRequest("n-1", 60), Stop)).IsClosed);
        await _node.Client.CloseToNewcomersAsync(new NewcomersRequest("n-2", 60), Stop);

        await _node.Store.DeliverAsync("y", Alice);
        Assert.Equal(StoreFaultKind.UserHeld, (await Assert.ThrowsAsync<StoreFaultException>(async () => await _node.Store.DeliverAsync("x", Bob))).Kind);
        Assert.Equal(
            StoreFaultKind.UserHeld, (await Assert.ThrowsAsync<StoreFaultException>(async () => await _node.Store.Engine.OpenUserAsync(Bob, Stop))).Kind);
        Assert.Equal([Alice], (await _node.Client.ListUsersAsync("", 10, withSizes: false, Stop)).Users.Select(user => user.User));

        // Two commands have told the store to refuse new users. It accepts them again only when both commands have ended.
        await _node.Client.OpenToNewcomersAsync("n-1", Stop);
        await Assert.ThrowsAsync<StoreFaultException>(async () => await _node.Store.DeliverAsync("x", Bob));
        await _node.Client.OpenToNewcomersAsync("n-2", Stop);
        await _node.Store.DeliverAsync("x", Bob);
    }

    [Fact]
    public async Task The_store_opens_by_itself_when_the_lease_ends()
    {
        await _node.Client.CloseToNewcomersAsync(new NewcomersRequest("n-1", 60), Stop);
        _time.Advance(TimeSpan.FromSeconds(59));
        await Assert.ThrowsAsync<StoreFaultException>(async () => await _node.Store.DeliverAsync("x", Bob));
        _time.Advance(TimeSpan.FromSeconds(1));
        await _node.Store.DeliverAsync("x", Bob);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(601)]
    public async Task A_lease_that_is_too_long_or_too_short_is_refused(int seconds)
    {
        var refused = await Assert.ThrowsAsync<StoreMoveException>(() => _node.Client.CloseToNewcomersAsync(new NewcomersRequest("n-1", seconds), Stop));
        Assert.Contains("leaseSeconds", refused.Message, StringComparison.Ordinal);
    }
}
