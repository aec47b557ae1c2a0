using MailProxy.Routing.Rules;
using Xunit;

namespace MailProxy.Routing.Tests.Rules;

public sealed class LockNamesTests
{
    [Theory]
    [InlineData("alice@example.org", "Alice@Example.org", true)]
    [InlineData("alice@example.org", "alice", true)]
    [InlineData("alice", "alice@example.org", true)]
    [InlineData("alice@example.org", " alice@example.org ", true)]
    [InlineData("alice@example.org", "alice@example.org*admin", true)]
    [InlineData("alice@example.org", "bob*alice", true)]
    [InlineData("@example.org", "alice@example.org", true)]
    [InlineData("alice@example.org", "alice@example.net", false)]
    [InlineData("alice@example.org", "ali", false)]
    [InlineData("alice", "alice.b@example.org", false)]
    [InlineData("@example.org", "alice", false)]
    [InlineData("@example.org", "", false)]
    public void A_lock_stops_each_form_of_its_name(string locked, string user, bool isStopped) =>
        Assert.Equal(isStopped ? locked : null, LockNames.Find(new Dictionary<string, string> { [locked] = "stolen" }, user));
}
