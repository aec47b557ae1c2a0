using MailProxy.Operations;
using MailProxy.Routing.Consul.Client.Model;
using MailProxy.Setup.Registering;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Setup;

public sealed class RegistrationRulesTests
{
    private static readonly ServiceHealth[] Registered =
        [Server("old 192.0.2.7 imap=143 lmtp=24").ToRegistration(), Server("store-1 192.0.2.21 imaps=993 http=8443").ToRegistration()];

    [Theory]
    [InlineData("new 192.0.2.8 imap=143", false, "allowed")]
    [InlineData("old 192.0.2.7 lmtp=24 imap=143", false, "allowed")]
    [InlineData("old 192.0.2.7 imap=143", false, "add --replace")]
    [InlineData("old 192.0.2.7 imap=143", true, "allowed")]
    [InlineData("old 192.0.2.8 imap=143", true, "has a server already")]
    [InlineData("old 192.0.2.8 imap=143", false, "add: --replace --server mail-192-0-2-7")]
    [InlineData("old 192.0.2.8 imap=143 spread=one", false, "allowed")]
    [InlineData("old 192.0.2.8 imap=143 spread=one tls=none", false, "need the same tls")]
    [InlineData("new 192.0.2.7 imap=143", true, "only one name")]
    [InlineData("new 192.0.2.7 imap=1143", false, "allowed")]
    [InlineData("store-1 192.0.2.8 imap=143 spread=one", true, "is a reference store")]
    public void No_registration_leads_users_past_their_mail_unasked(string words, bool mayReplace, string verdict)
    {
        var server = Server(words);

        var refusal = RegistrationRules.Refusal(server, Registered, RegistrationRules.EarlierOf(server, Registered), mayReplace);

        Assert.Contains(verdict, refusal ?? "allowed", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("a b imap"), InlineData("a b imap="), InlineData("a b imap=0"), InlineData("a b imap=1 imap=2"), InlineData("a b lmpt=24")]
    [InlineData("a b tls=yes"), InlineData("a b role=standby"), InlineData("a b spread=standby role=stanby"), InlineData("a b capacity=big")]
    [InlineData("a/b c"), InlineData("a b:143")]
    public void What_proxies_would_ignore_is_refused(string words) =>
        Assert.True(Assert.Throws<OperationException>(() => Server(words).ToStore()).IsUsage);

    private static NewServer Server(string line)
    {
        var words = line.Split(' ');
        return new(words[0], words[1], NewServer.ReadMeta(words[2..]), null, 1);
    }
}
