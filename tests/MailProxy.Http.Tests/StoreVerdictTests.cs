using MailProxy.Routing.Catalog;
using Xunit;

namespace MailProxy.Http.Tests;

/// <summary>The directory checks no passwords. Alice's store gets her own, and Bob's the proxy's credentials.</summary>
public sealed class StoreVerdictTests : HttpTierFixture
{
    protected override StoreTokenAnswer TokenFor(StoreNode store, string user) =>
        store.Id == "store-1" ? StoreTokenAnswer.ClientsOwn : StoreTokenAnswer.NotNeeded;

    [Theory]
    [InlineData("alice", "/v1/me", 200, null)]
    [InlineData("alice", "/v1/refused", 401, false)]
    [InlineData("bob", "/v1/refused", 503, null)]
    [InlineData("bob", "/v1/me", 503, null)]
    public async Task Only_a_refusal_of_the_clients_own_password_is_counted(string user, string path, int status, bool? isRight)
    {
        using var verdict = new FirstVerdict();
        Directory.Pending = verdict;
        using var response = await SendAsync(Request(new Uri(User, path), $"{user}@example.org"));
        Assert.Equal((status, isRight), ((int)response.StatusCode, await verdict.IsRight.Task.WaitAsync(Patience)));
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task The_store_learns_the_users_name_only_after_a_check(bool isChecked)
    {
        using var verdict = new FirstVerdict();
        Directory.Pending = isChecked ? null : verdict;
        var seen = await AnswerAsync(await SendAsync(Request(new Uri(User, "/v1/me"), "alice@example.org")));
        Assert.Equal((isChecked, true), (seen.Headers.ContainsKey("X-MailProxy-User"), seen.Headers.ContainsKey("Authorization")));
    }

    [Fact]
    public async Task The_store_checks_the_password_of_the_user_whom_the_proxy_has_admitted()
    {
        using var verdict = new FirstVerdict();
        Directory.Pending = verdict;
        var seen = await AnswerAsync(await SendAsync(Request(new Uri(User, "/v1/me"), "ALICE@example.org")));
        Assert.Equal($"Basic {Convert.ToBase64String("alice@example.org:secret"u8)}", seen.Headers["Authorization"]);
    }

    [Fact]
    public async Task A_guesser_who_leaves_before_the_answer_is_counted()
    {
        using var verdict = new FirstVerdict();
        Directory.Pending = verdict;
        var request = SendAsync(Request(new Uri(User, "/v1/wait"), "alice@example.org"));
        await First!.Waiting.Task.WaitAsync(Patience);
        Client.CancelPendingRequests();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => request);
        Assert.False(await verdict.IsRight.Task.WaitAsync(Patience));
    }
}
