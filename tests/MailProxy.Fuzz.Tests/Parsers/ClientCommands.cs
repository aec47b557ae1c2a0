using System.Net;
using System.Text.Unicode;
using MailProxy.Protocols.Milter;
using MailProxy.Protocols.Smtp;
using MailProxy.Protocols.Tests.Fuzz;
using MailProxy.Proxy;
using MailProxy.Proxy.Imap;
using MailProxy.Proxy.Login.Authenticate;
using MailProxy.Proxy.Relay;
using MailProxy.Proxy.Submission;
using MailProxy.Proxy.Transcripts;
using static MailProxy.Fuzz.Tests.Parsers.Properties;

namespace MailProxy.Fuzz.Tests.Parsers;

/// <summary>The arguments of clients' commands, and what the proxy makes of them for stores, header fields and logs.</summary>
internal static class ClientCommands
{
    private const long SizeLimit = 1_000_000;

    public static ParserTarget Target() => new(
        [
            "Proxy.Relay.EnvelopeParser", "Proxy.Relay.MailboxText", "Proxy.Relay.TraceHeader", "Proxy.Submission.HelloName", "Proxy.Imap",
            "Proxy.Login.Authenticate.CredentialText", "Proxy.Transcripts", "Protocols.Smtp", "Protocols.Imap",
        ],
        ["Proxy/Relay/EnvelopeParser", "Proxy/Imap/ImapClientId", "Proxy/Imap/ImapProgramName", "Proxy/Transcripts/TranscriptText"],
        [
            new("MAIL", Mail,
                "FROM:<joe@example.net> SIZE=1000 BODY=8BITMIME RET=HDRS ENVID=a+2Bb AUTH=<>", "FROM:<> BODY=7BIT", "from: root",
                "FROM:<j\xC3\xB6@example.net> SMTPUTF8 BODY=BINARYMIME", "FROM:<@a,@b:\"joe \\\" doe\"@[192.0.2.1]>"),
            new("RCPT", Recipient,
                "TO:<alice@example.org> NOTIFY=SUCCESS,DELAY ORCPT=rfc822;a+2Bb@example.org", "TO:<Postmaster>", "to: bob@example.org",
                "TO:<\"a b\\\"c\"@example.org>", "TO:<j\xC3\xB6@b\xC3\xBC" + "cher.example>"),
            new("EHLO", Hello, "mail.example.net", "[IPv6:2001:db8::1]", "J\xC3\xB6rg's PC"),
            new("ID", ClientId,
                """("x-originating-ip" "192.0.2.7" "x-originating-port" "52011" "x-session-id" "a b" "x-proxy-ttl" "4")""",
                "(\"name\" {4}\r\nMutt \"version\" \"2.2\" \"os\" NIL \"x-connected-ip\" \"2001:db8::1\" \"x-connected-port\" \"993\")", "NIL"),
            new("credentials", Credentials, "alice@example.org", "j\xC3\xB6rg pass word"),
        ])
    {
        MoreWords = ["\\\"", "\\\\", "> ", "\"@"],
    };

    private static bool Mail(byte[] octets, Random random)
    {
        var parser = Parser(random);
        var (envelope, refusal) = parser.ParseMail(new(octets));
        Assert.Equal((envelope, refusal), parser.ParseMail(RandomCuts.Sequence(octets, random)));
        if (envelope is null)
        {
            IsRefusal(refusal);
            return false;
        }

        Assert.InRange(envelope.DeclaredSize ?? 0, 0, SizeLimit);
        Assert.True(envelope.IsInternational || Ascii.IsValid(envelope.Sender));
        AreParameters(envelope.Return, envelope.EnvelopeId);
        IsOneAddress(SmtpPathKind.Reverse, envelope.Sender);
        return true;
    }

    private static bool Recipient(byte[] octets, Random random)
    {
        var parser = Parser(random);
        var (recipient, refusal) = parser.ParseRecipient(new(octets));
        var cut = parser.ParseRecipient(RandomCuts.Sequence(octets, random));
        Assert.Equal((recipient?.Address, recipient?.Notify, refusal), (cut.Recipient?.Address, cut.Recipient?.Notify, cut.Refusal));
        if (recipient is null)
        {
            IsRefusal(refusal);
            return false;
        }

        AreParameters(recipient.Notify, recipient.OriginalRecipient);
        IsOneAddress(SmtpPathKind.Forward, recipient.Address);
        IsOneField(TraceOf("client", recipient.Address, user: null));

        // Some directories return the name that they were asked for. One that begins with a quote may be taken as quoted already.
        var name = MailboxText.Plain(recipient.Address);
        var mailbox = MailboxText.Of(name);
        if (name.StartsWith('"'))
        {
            Assert.Matches("""^"([^"\\]|\\.)*"\z""", MailboxText.LocalPartOf(mailbox).ToString());
        }
        else
        {
            IsOneAddress(SmtpPathKind.Forward, mailbox);
            Assert.Equal(name, MailboxText.Plain(mailbox));
        }

        HasNoControls(MailboxText.OfOutside(name, isInternational: false));
        return true;
    }

    private static bool Hello(byte[] octets, Random random)
    {
        var name = HelloName.Of(RandomCuts.Sequence(octets, random));
        Assert.Matches(@"^[-.:?\[\]_0-9A-Za-z]{0,255}\z", name);
        Assert.Equal(name, HelloName.Of(name));
        IsOneField(TraceOf(name, recipient: null, Encoding.UTF8.GetString(octets)));
        return name.Length > 0;
    }

    private static bool ClientId(byte[] octets, Random random)
    {
        HasNoControls(ImapProgramName.Of(octets), longest: 800);
        var isValid = ImapClientId.TryRead(octets, out var said);
        if (said is { Attributes.Count: > 0 })
        {
            Assert.True(isValid);
            Assert.All(said.Attributes.Values, value => HasNoControls(value));
            var command = Encoding.UTF8.GetBytes(Xclient.Format(said.Attributes, [.. said.Attributes.Keys]));
            Assert.Equal(ReadStatus.Done, Xclient.TryParse(new(command), out var passed));
            Assert.Equal((said.Address, said.Port, said.TimeToLive), (passed!.Address, passed.Port, passed.TimeToLive));
        }

        return isValid;
    }

    private static bool Credentials(byte[] octets, Random random)
    {
        var text = Encoding.UTF8.GetString(octets);
        var isName = CredentialText.TryName(octets, out _);
        Assert.Equal(octets.Length is > 0 and <= 255 && Utf8.IsValid(octets) && !text.Any(char.IsControl), isName);
        Assert.False(CredentialText.IsPassword(octets) && octets.AsSpan().ContainsAny("\0\r\n"u8));

        // Whatever a password is, a transcript shows the same.
        Assert.Equal("a LOGIN (left out)", TranscriptText.OfCommand(MailProtocol.Imap, $"a LOGIN alice {text}\r\n"));
        Assert.Equal("PASS (left out)", TranscriptText.OfCommand(MailProtocol.Pop3, $"PASS {text}\r\n"));
        Assert.Equal("AUTH PLAIN (left out)", TranscriptText.OfCommand(MailProtocol.Submission, $"AUTH PLAIN A{text}\r\n"));
        Assert.False(TranscriptText.OfCommand(MailProtocol.Imap, text).AsSpan().ContainsAny('\r', '\n'));
        return isName;
    }

    private static EnvelopeParser Parser(Random random) =>
        new(SizeLimit, new() { OfferDsn = true, OfferBinaryMime = true }, isSubmission: random.Next(2) == 0, "proxy.example.org");

    private static void IsRefusal(RelayReply? refusal)
    {
        Assert.InRange(refusal!.Code, 500, 599);
        IsReplyLine(refusal.Line);
    }

    private static void AreParameters(params string?[] values) => Assert.DoesNotContain(string.Concat(values), character => character <= ' ');

    // A store reads the same address from the command, and no parameter.
    private static void IsOneAddress(SmtpPathKind kind, string address)
    {
        HasNoControls(address);
        var argument = Encoding.UTF8.GetBytes($"{(kind == SmtpPathKind.Reverse ? "FROM" : "TO")}:<{address}>");
        var status = SmtpPath.TryParseLoosely(new(argument), kind, out var path);
        if (status != ReadStatus.TooLong)
        {
            Assert.Equal((ReadStatus.Done, address, 0), (status, path?.Address, path?.Parameters.Count));
        }
    }

    private static byte[] TraceOf(string helo, string? recipient, string? user) =>
        TraceHeader.Format(helo, IPAddress.Loopback, "proxy.example.org", "ESMTP", "id", DateTimeOffset.UnixEpoch, recipient, user);

    private static void IsOneField(byte[] field)
    {
        Assert.Single(HeaderFieldReader.Read(field));
        HasNoControls(Encoding.Latin1.GetString(field)[..^2].Replace("\r\n\t", "", StringComparison.Ordinal));
    }
}
