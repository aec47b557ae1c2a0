using MailProxy.Store.Tests.Pop3;
using Xunit;
using static MailProxy.Store.Tests.Engine.TestStore;

namespace MailProxy.Store.Tests.Repair;

public sealed class DamagedPop3Tests : Pop3ServerFixture
{
    [Fact]
    public async Task A_damaged_message_is_refused_and_the_session_goes_on()
    {
        await Store.DeliverAsync(Faults.Mail("m1", octets: 600_000), Alice);
        await Store.DeliverAsync("Subject: two\r\n", Alice);
        Faults.Flip(Store.Data, "body of m1");
        await using var dialogue = await LoggedInAsync();
        await dialogue.PlayAsync("C: RETR 1\nS: -ERR [SYS/PERM] *\nC: RETR 2\nS: +OK *\nS: Subject: two\nS: .\n");
    }
}
