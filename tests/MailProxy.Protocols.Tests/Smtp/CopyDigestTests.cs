using System.Security.Cryptography;
using MailProxy.Protocols.Smtp;
using Xunit;

namespace MailProxy.Protocols.Tests.Smtp;

public sealed class CopyDigestTests
{
    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public void An_earlier_message_on_the_same_thread_does_not_change_the_digest(bool wasEnded, bool wentOn)
    {
        using (var earlier = new CopyDigest("bob@example.org"))
        {
            earlier.Append("Subject: earlier\r\n"u8);
            if (wasEnded)
            {
                earlier.End();
            }

            if (wentOn)
            {
                earlier.Append("more"u8);
            }
        }

        using var digest = new CopyDigest("alice@example.org");
        digest.Append("Received: by mx\r\nSubject: hello\r\n"u8);
        Assert.Equal(SHA256.HashData("alice@example.org\0Subject: hello\r\n"u8), digest.End());
    }

    [Fact]
    public void A_disposed_digest_cannot_disturb_later_ones()
    {
        var earlier = new CopyDigest("");
        earlier.End();
        earlier.Dispose();
        earlier.Dispose();
        using CopyDigest one = new("one"), two = new("two");
        Assert.Throws<ObjectDisposedException>(() => earlier.Append("late"u8));
        Assert.Equal(SHA256.HashData("one\0"u8), one.End());
        Assert.Equal(SHA256.HashData("two\0"u8), two.End());
    }
}
