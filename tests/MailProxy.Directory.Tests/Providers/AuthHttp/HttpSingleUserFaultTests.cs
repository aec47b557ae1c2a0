using MailProxy.Directory.Providers.AuthHttp;
using MailProxy.Testing;
using Xunit;
using static MailProxy.Testing.AuthHttpService;

namespace MailProxy.Directory.Tests.Providers.AuthHttp;

/// <summary>Distinguishes a service that fails for one user from a service that fails for all users.</summary>
public sealed class HttpSingleUserFaultTests
{
    [Theory]
    [InlineData("500 Internal Server Error")]
    [InlineData("200 OK")]
    [InlineData("")]
    public async Task A_failure_for_one_user_does_not_make_the_node_unready(string status)
    {
        await using var service =
            new AuthHttpService(request => request["Auth-User"] == "odd" ? status.Length > 0 ? Status(status) : "" : Answer("Auth-Status: OK"));
        await using var rig = new HttpAuthRig(null, service.Url);
        await rig.Directory.StartAsync(default);
        for (var login = 0; login < 5; login++)
        {
            Assert.Equal(AuthenticationOutcome.TemporarilyUnavailable, (await rig.LogInAsync("odd")).Outcome);
            Assert.Null(rig.Directory.Unreadiness);
        }

        Assert.Equal(AuthenticationOutcome.Authenticated, (await rig.LogInAsync("alice")).Outcome);
    }

    [Fact]
    public async Task A_service_that_fails_for_several_users_is_down()
    {
        await using var service = new AuthHttpService(_ => Status("500 Internal Server Error"));
        await using var rig = new HttpAuthRig(new HttpAuthOptions { Urls = [service.Url], ShortestPause = TimeSpan.FromMinutes(1) });
        foreach (var user in new[] { "alice", "bob", "carol" })
        {
            await rig.LogInAsync(user);
        }

        Assert.Contains("it answered 500", rig.Directory.Unreadiness, StringComparison.Ordinal);
    }
}
