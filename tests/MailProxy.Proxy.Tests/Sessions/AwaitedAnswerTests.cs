using System.Text;
using MailProxy.Proxy.Splice;
using Xunit;

namespace MailProxy.Proxy.Tests.Sessions;

/// <summary>A server that loses its users is fenced if a session waits for it in vain, and not for an idle one.</summary>
public sealed class AwaitedAnswerTests
{
    [Theory]
    [InlineData(MailProtocol.Imap, true, "a EXPUNGE")]
    [InlineData(MailProtocol.Imap, false, "a IDLE", "+ idling")]
    [InlineData(MailProtocol.Imap, true, "a COMPRESS DEFLATE", "a OK", "packed")]
    [InlineData(MailProtocol.Imap, false, "a COMPRESS DEFLATE", "a OK", "packed", "packed")]
    [InlineData(MailProtocol.Pop3, false, "DELE 1", "+OK")]
    [InlineData(MailProtocol.Pop3, true, "DELE 1", "+OK", "QUIT")]
    [InlineData(MailProtocol.Pop3, true, "DELE 1\r\nQUIT", "+OK")]
    [InlineData(MailProtocol.Pop3, false, "XTND")]
    [InlineData(MailProtocol.Sieve, true, "DELETESCRIPT \"a\"")]
    public void A_command_without_its_answer_is_noticed(MailProtocol protocol, bool isAwaited, params string[] turns)
    {
        var follower = ProtocolFollowers.Of(protocol, new("", ""));
        foreach (var (number, lines) in turns.Index())
        {
            follower.Follow(isFromClient: number % 2 == 0, Encoding.ASCII.GetBytes(lines + "\r\n"));
        }

        Assert.Equal(isAwaited, follower.AwaitsStore);
    }
}
