using System.Text;
using CsCheck;
using MailProxy.Proxy.Transcripts;
using Xunit;

namespace MailProxy.Proxy.Tests.Transcripts;

public sealed class TranscriptTextTests
{
    private static readonly Gen<MailProtocol> Protocols = OneOf(MailProtocol.Imap, MailProtocol.Pop3, MailProtocol.Submission, MailProtocol.Sieve);

    private static readonly Gen<string> Secrets = Gen.Char["abcdefghijkXYZ0123456789=+/!\"{}"].Array[9, 40].Select(letters => new string(letters));

    [Theory]
    [InlineData(MailProtocol.Imap, "a1 CAPABILITY\r\n", "a1 CAPABILITY")]
    [InlineData(MailProtocol.Imap, "a1 LOGIN alice secret\r\n", "a1 LOGIN (left out)")]
    [InlineData(MailProtocol.Imap, "a1 LOGIN {5+}\r\nalice {6+}\r\nsecret\r\n", "a1 LOGIN (left out)")]
    [InlineData(MailProtocol.Imap, "a1 authenticate plain AGE=\r\n", "a1 authenticate plain (left out)")]
    [InlineData(MailProtocol.Imap, "a1 AUTHENTICATE PLAIN\r\n", "a1 AUTHENTICATE PLAIN")]
    [InlineData(MailProtocol.Imap, "a1 ID (\"name\" \"x\")\r\n", "a1 ID (\"name\" \"x\")")]
    [InlineData(MailProtocol.Pop3, "PASS secret\r\n", "PASS (left out)")]
    [InlineData(MailProtocol.Pop3, "AGE=\r\n", "(left out)")]
    [InlineData(MailProtocol.Submission, "EHLO laptop\r\n", "EHLO laptop")]
    [InlineData(MailProtocol.Submission, "AUTH secret\r\n", "AUTH (left out)")]
    [InlineData(MailProtocol.Sieve, "AUTHENTICATE \"PLAIN\" \"AGE=\"\r\n", "AUTHENTICATE PLAIN (left out)")]
    [InlineData(MailProtocol.Sieve, "\r\n", "")]
    public void Commands_are_shown_without_what_may_be_secret(MailProtocol protocol, string text, string shown) =>
        Assert.Equal(shown, TranscriptText.OfCommand(protocol, text));

    [Theory]
    [InlineData(MailProtocol.Imap, "* OK ready\r\n", "* OK ready")]
    [InlineData(MailProtocol.Imap, "+ cj1hYmM=\r\n", "+ (left out)")]
    [InlineData(MailProtocol.Imap, "+ Ready for literal data\r\n", "+ Ready for literal data")]
    [InlineData(MailProtocol.Submission, "334 cj1hYmM=\r\n", "334 (left out)")]
    [InlineData(MailProtocol.Sieve, "\"cj1hYmM=\"\r\n", "(left out)")]
    [InlineData(MailProtocol.Sieve, "OK (SASL \"dj1hYmM=\")\r\n", "OK (SASL (left out)")]
    [InlineData(MailProtocol.Sieve, "\"SIEVE\" \"fileinto\"\r\n", "\"SIEVE\" \"fileinto\"")]
    [InlineData(MailProtocol.Sieve, "\"STARTTLS\"\r\n", "\"STARTTLS\"")]
    public void Answers_are_shown_without_challenges(MailProtocol protocol, string line, string shown) =>
        Assert.Equal(shown, TranscriptText.OfAnswer(protocol, line));

    [Theory]
    [InlineData("a", "a BAD Unknown command", "(left out) BAD Unknown command")]
    [InlineData("secret out", "secret BAD no", "(left out) BAD no")]
    [InlineData("secret", "500 'xsecrety' is unknown", "500 'x(left out)y' is unknown")]
    [InlineData("pass password", "password BAD", "(left out) BAD")]
    public void Words_of_an_unknown_command_are_hidden_in_answers(string words, string answer, string shown) =>
        Assert.Equal(shown, TranscriptText.Without(words.Split(' '), answer));

    [Fact]
    public void A_secret_stays_hidden_wherever_a_client_puts_it() => Gen.Select(
        Protocols, Secrets, OneOf("", "a ", "a LOGIN ", "a LOGIN x ", "a AUTHENTICATE ", "a AUTHENTICATE PLAIN ", "LOGIN ", "USER ", "PASS ", "AUTH PLAIN ",
            "AUTH ", "AUTHENTICATE \"PLAIN\" ", "APOP x ", "PASSWORD ", "a PASS ", "MAIL FROM:<", "  "), OneOf("\r\n", "", " \r\n", "\r\nb NOOP\r\n"))
        .Sample((protocol, secret, before, after) =>
        {
            var shown = TranscriptText.OfCommand(protocol, before + secret + after);
            return !shown.Contains(secret, StringComparison.OrdinalIgnoreCase)
                && !shown.Contains(Convert.ToBase64String(Encoding.UTF8.GetBytes(secret)), StringComparison.Ordinal);
        }, seed: "0N0XIzNsQ0O2", iter: 20_000);

    private static Gen<T> OneOf<T>(params T[] values) => Gen.Int[0, values.Length - 1].Select(index => values[index]);
}
