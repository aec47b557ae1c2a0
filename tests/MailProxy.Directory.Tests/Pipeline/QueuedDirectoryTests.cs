using System.Net;
using MailProxy.Directory.Pipeline;
using MailProxy.Directory.Tests.Pipeline.Cache;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MailProxy.Directory.Tests.Pipeline;

public sealed class QueuedDirectoryTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_storm_waits_in_front_of_the_provider_unless_that_is_down(bool goesDown)
    {
        var (provider, time) = (new ScriptedProvider(), new FakeTimeProvider());
        await using var directory = new QueuedDirectory(provider, time);
        provider.Hold();
        using var secret = new Secret([1]);
        var asking = Enumerable.Range(0, 65)
            .Select(number => directory.AuthenticateAsync(new($"user{number}", "", secret, "PLAIN", "imap", null, true), default).AsTask()).ToList();
        Assert.Equal(64, provider.Asked);
        if (goesDown)
        {
            provider.Unreadiness = "no answer";
            time.Advance(TimeSpan.FromMilliseconds(250));
            await Testing.Eventually.TrueAsync(() => provider.Asked == 65);
        }

        provider.LetGo();
        Assert.All(await Task.WhenAll(asking), result => Assert.Equal(AuthenticationOutcome.Authenticated, result.Outcome));
    }

    [Fact]
    public async Task A_recipient_does_not_wait_behind_the_requests_of_another_client()
    {
        var (provider, time) = (new ScriptedProvider(), new FakeTimeProvider());
        await using var directory = new QueuedDirectory(provider, time);
        provider.Hold();
        using var secret = new Secret([1]);
        var script = IPEndPoint.Parse("192.0.2.1:1");
        var logins = Enumerable.Range(0, 300)
            .Select(number => directory.AuthenticateAsync(new($"user{number}", "", secret, "PLAIN", "imap", script, true), default).AsTask()).ToList();
        time.Advance(TimeSpan.FromSeconds(3));

        LookupOrigin.Client = script.Address;
        var own = directory.LookUpAsync("alice@example.org", default).AsTask();
        LookupOrigin.Client = IPAddress.Parse("192.0.2.2");
        var other = directory.LookUpAsync("bob@example.org", default).AsTask();

        Assert.Equal((false, true), (own.IsCompleted, other.IsCompleted));
        provider.LetGo();
        await Task.WhenAll([.. logins, own]);
    }
}
