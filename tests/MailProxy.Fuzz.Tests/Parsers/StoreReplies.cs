using MailProxy.Protocols.Pop3;
using MailProxy.Protocols.Sieve;
using MailProxy.Proxy;
using MailProxy.Proxy.Failures;
using MailProxy.Proxy.Imap;
using MailProxy.Proxy.Pop3;
using MailProxy.Proxy.Relay;
using MailProxy.Proxy.Replies;
using MailProxy.Proxy.Submission;
using MailProxy.Proxy.Transcripts;
using MailProxy.Proxy.Wire;
using static MailProxy.Fuzz.Tests.Parsers.Properties;
using static MailProxy.Fuzz.Tests.Protocols.GrammarTarget;

namespace MailProxy.Fuzz.Tests.Parsers;

/// <summary>Stores' replies to logins and mail, and what the proxy tells its clients of them.</summary>
internal static class StoreReplies
{
    private const int Limit = 65_536;

    public static ParserTarget Target() => new(
        [
            "Proxy.Replies", "Proxy.Relay.RelayReply", "Proxy.Imap", "Proxy.Submission.Smtp", "Proxy.Transcripts", "Protocols.Smtp", "Protocols.Imap",
            "Proxy.Pop3", "Protocols.Pop3", "Protocols.Sieve",
        ],
        ["Proxy/Replies/*", "Proxy/Relay/RelayReply", "Proxy/Imap/ImapStoreResponse", "Proxy/Imap/ImapAlerts", "Proxy/Submission/SmtpExtensions"],
        [
            new("SMTP", Smtp,
                "250-store\r\n250-AUTH=PLAIN LOGIN\r\n250-SIZE 1000\r\n250 SMTPUTF8\r\n", "552 5.2.2 <alice@example.org> Quota exceeded\r\n",
                "550-5.7.1 <\"a b\"@example.net>: Sender address\r\n550 5.7.1 rejected\r\n", "451 4.3.0 Try again\r\n",
                "550 5.2.900 <alice@example.org@store-2:24> Referral\r\n", "535 5.7.8 Authentication failed\r\n", "552 Too much\r\n"),
            new("IMAP", Imap,
                "* OK [CAPABILITY IMAP4rev1 SASL-IR AUTH=PLAIN] Dovecot ready.\r\n", "* CAPABILITY IMAP4rev2 LITERAL+\r\n",
                "* OK [ALERT] Quota is at 95%\r\n", "a NO [LIMIT] Too many connections\r\n", "a NO [CONTACTADMIN] Call us\r\n"),
            new("POP3", Pop3, "-ERR [IN-USE] Mailbox is locked\r\n", "-ERR [SYS/TEMP] Later\r\n", "+OK Logged in.\r\n"),
            new("POP3's capabilities", Capabilities, "+OK\r\nSTLS\r\nsasl LOGIN  plain\r\n.\r\n+OK\r\n"),
            new("ManageSieve", Sieve, "NO (TRYLATER) \"Later\"\r\n", "NO (QUOTA) {4}\r\nFull\r\n", "OK (SASL \"dj1h\")\r\n"),
        ]);

    private static bool Smtp(byte[] octets, Random random)
    {
        if (Read<SmtpStoreReply>(octets, random, SmtpStoreReply.TryRead, read => Describe(read.Reply)) is not { Reply: var reply } read)
        {
            return false;
        }

        Assert.All(read.Extensions.Parameters("AUTH") ?? [], mechanism => Assert.DoesNotContain(' ', mechanism));
        IsSafeRefusal(MailProtocol.Submission, StoreReply.Of(ReplyStage.SmtpLogin, reply));
        foreach (var stage in (ReplyStage[])[ReplyStage.MailFrom, ReplyStage.RcptTo, ReplyStage.Content])
        {
            var said = StoreReply.Of(stage, reply) with { Role = random.GetItems(Enum.GetValues<StoreRole>(), 1)[0] };
            var passed = RelayReply.OfStore(reply, reply.IsPositive ? null : ReplyTable.Classify(said));
            IsReplyLine(passed.Line);

            // Only the store's 2xx accepts mail, and only its 5xx bounces it.
            Assert.Equal(reply.Code / 100 == 2, passed.IsPositive);
            Assert.True(passed.Code < 500 || reply.Code / 100 == 5, $"{reply.Code} has become {passed.Code}.");
        }

        return true;
    }

    private static bool Imap(byte[] octets, Random random)
    {
        if (Read<ImapStoreResponse>(octets, random, ImapStoreResponse.TryRead, read => Describe(read.Response)) is not { Response: var response })
        {
            return false;
        }

        List<string>? alerts = null;
        ImapAlerts.AddIfAlert(ref alerts, response);
        Assert.All(alerts ?? [], alert => HasNoControls(alert, ImapAlerts.Longest));
        if (response.Status.Length > 0)
        {
            IsSafeRefusal(MailProtocol.Imap, StoreReply.Of(ReplyStage.ImapLogin, response.Status, response.Code, response.Text));
        }

        return true;
    }

    private static bool Pop3(byte[] octets, Random random)
    {
        var reply = Read(octets, random, (in ReadOnlySequence<byte> buffer, out Pop3Reply? value, out SequencePosition end) =>
            Pop3Reply.TryRead(buffer, Limit, out value, out end), Describe);
        if (reply is not null)
        {
            IsSafeRefusal(MailProtocol.Pop3, StoreReply.Of(ReplyStage.Pop3Login, "-ERR", reply.Code, reply.Text));
        }

        return reply is not null;
    }

    // However the list is cut, it says the same, and the same octets remain for the next reply.
    private static bool Capabilities(byte[] octets, Random random)
    {
        var whole = Finished(ReadAsync(new MemoryStream(octets)));
        Assert.Equal(whole, Finished(ReadAsync(new CutStream(octets, random))));
        return whole is (true, true, _);

        static async Task<(bool, bool, long)?> ReadAsync(Stream replies)
        {
            await using var connection = new ScriptedConnection(replies);
            if (await Pop3Offers.ReadAsync(new(connection), default) is not { } offers)
            {
                return null;
            }

            using var rest = new MemoryStream();
            await connection.Input.CopyToAsync(rest);
            return (offers.Has("STLS"), offers.Has("SASL", "PLAIN"), rest.Length);
        }
    }

    private static bool Sieve(byte[] octets, Random random)
    {
        var response = Read(octets, random, (in ReadOnlySequence<byte> buffer, out SieveResponse? value, out SequencePosition end) =>
            SieveResponse.TryRead(buffer, new(Limit, 64), out value, out end), Describe);
        if (response is not null)
        {
            IsSafeRefusal(MailProtocol.Sieve, StoreReply.Of(ReplyStage.SieveLogin, "NO", response.Code, response.Text));
        }

        return response is not null;
    }

    // The answer depends neither on the cuts nor on the cache, which keeps a reply when it has come twice.
    private static T? Read<T>(byte[] octets, Random random, WireParser<T> parser, Func<T, string> describe)
        where T : class
    {
        var cache = new ParsedReplyCache<T>(parser);
        cache.Parser(new(octets), out _, out _);
        ReadInPieces(octets, random, (in buffer, out result, out end) =>
            With(cache.Parser(buffer, out var value, out end), value is null ? null : describe(value), out result));
        return parser(new(octets), out var read, out _) == ReadStatus.Done ? read : null;
    }

    private static void IsSafeRefusal(MailProtocol protocol, StoreReply reply)
    {
        var report = LoginRefusal.ReportOf(reply, "");
        HasNoControls(report.UserText, longest: 600);
        HasNoControls(RefusalText.Of(protocol, FailureTable.Of(report.Failure), report.Refusal), longest: 1_200);
        Assert.Equal("+ (left out)", TranscriptText.OfAnswer(MailProtocol.Imap, $"+ A{reply.Text.Replace(' ', '_')}"));
    }
}
