using MailProxy.Store.Engine;
using Xunit;

namespace MailProxy.Store.Tests.Engine;

public sealed class UserSessionTests
{
    [Fact]
    public void A_session_that_has_ended_leaves_its_connection_to_the_next_user()
    {
        var aborts = 0;
        var session = new UserSessions(TimeProvider.System).Enter("alice@example.org", () => { }, () => aborts++);
        session.Abort();
        Assert.Equal(1, aborts);

        session.Dispose();
        session.Abort();
        Assert.Equal(1, aborts);
    }
}
