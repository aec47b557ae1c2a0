using System.Text;
using MailProxy.Store.Imap.Search;
using MailProxy.Store.Mime;
using Xunit;

namespace MailProxy.Store.Tests.Imap;

public sealed class ImapSearchTests
{
    private const string Forwarded =
        "Subject: Fwd\r\nX-Outer: outerfield\r\nContent-Type: multipart/mixed; boundary=o\r\n\r\n--o\r\nX-Part: partfield\r\n\r\nsee below\r\n--o\r\nContent-Type: message/rfc822\r\n\r\n"
        + "Subject: innersubject\r\n\r\nsubmarine\r\n--o\r\nContent-Type: application/pdf; name=offer2024.pdf\r\nContent-Transfer-Encoding: base64\r\n\r\nQUJD\r\n--o\r\n"
        + "Content-Type: application/x; name*=utf-8''G%C3%B6%C3%9Fe.pdf\r\n\r\nx\r\n--o\r\nContent-Type: message/delivery-status\r\n\r\nStatus: 5.1.1\r\n--o--\r\n";

    [Theory]
    [InlineData("utf-8", "Gr\u00f6\u00dfe")]
    [InlineData("utf-16", "Gr\u00f6\u00dfe")]
    [InlineData("windows-1252", "Gr\u00f6\u00dfe \u20ac")]
    [InlineData("iso-8859-15", "Gr\u00f6\u00dfe \u20ac")]
    [InlineData("iso-8859-2", "\u017dlu\u0165ou\u010dk\u00fd")]
    [InlineData("koi8-r", "\u041f\u0440\u0438\u0432\u0435\u0442")]
    [InlineData("windows-1251", "\u041f\u0440\u0438\u0432\u0435\u0442")]
    [InlineData("gb2312", "\u4f1a\u8bae")]
    [InlineData("big5", "\u6703\u8b70")]
    [InlineData("iso-2022-jp", "\u4f1a\u8b70")]
    [InlineData("shift_jis", "\u4f1a\u8b70")]
    [InlineData("euc-kr", "\ud68c\uc758")]
    public async Task Words_are_found_in_every_character_set(string charset, string word)
    {
        var text = Convert.ToBase64String(MimeCharsets.Find(charset)!.GetBytes(word));
        await using var server = await ImapTestServer.StartAsync();
        await using var client = await server.LogInAsync();
        await client.AppendAsync("Subject: other\r\n\r\nother\r\n");
        await client.AppendAsync(
            $"Subject: =?{charset}?B?{text}?=\r\nFrom: =?{charset}?B?{text}?= <a@b>\r\nContent-Type: text/plain; charset={charset}\r\nContent-Transfer-Encoding: base64\r\n\r\n{text}\r\n");
        await client.OkAsync("SELECT INBOX");
        foreach (var key in new[] { "SUBJECT", "FROM", "BODY", "TEXT", "HEADER Subject" })
        {
            Assert.Contains(
                "* SEARCH 2\r\n", await client.OkAsync($"SEARCH CHARSET UTF-8 {key} {Literal(Encoding.UTF8.GetBytes(word))}"), StringComparison.Ordinal);
        }

        // A search in the message's own character set must work too. UTF-16 is left out, because literals cannot contain its NUL octets.
        if (charset != "utf-16")
        {
            Assert.Contains(
                "* SEARCH 2\r\n", await client.OkAsync($"SEARCH CHARSET {charset} BODY {Literal(MimeCharsets.Find(charset)!.GetBytes(word))}"),
                StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("BODY below", true)]
    [InlineData("BODY submarine", true)]
    [InlineData("BODY innersubject", true)]
    [InlineData("BODY offer2024", true)]
    [InlineData("BODY 5.1.1", true)]
    [InlineData("BODY outerfield", false)]
    [InlineData("BODY partfield", false)]
    [InlineData("TEXT submarine", true)]
    [InlineData("TEXT outerfield", true)]
    [InlineData("TEXT partfield", true)]
    [InlineData("TEXT offer2024", true)]
    [InlineData("TEXT {6+}\r\nG\u00c3\u00b6\u00c3\u009fe", true)]
    [InlineData("TEXT {7+}\r\nGo\u00cc\u0088\u00c3\u009fe", true)]
    [InlineData("TEXT QUJD", false)]
    public async Task Attachments_are_searched(string key, bool isFound) => Assert.Equal(isFound, await FindsAsync(Forwarded, key));

    [Theory]
    [InlineData("From: <user-from (comment)@ (comment) domain.org>", "FROM user-from@domain.org", true)]
    [InlineData("From: <user-from (comment)@ (comment) domain.org>", "FROM comment", false)]
    [InlineData("From: <user-from (comment)@ (comment) domain.org>", "TEXT comment", true)]
    [InlineData("From: user@domain.org (Real)", "FROM \"real <user@\"", true)]
    [InlineData("From: <user@domain.org>", "FROM <user@domain.org>", true)]
    [InlineData("From: \"Doe, Jane\" <a@b>", "FROM \"doe, jane\"", true)]
    [InlineData("From: Real\r\n\t Name <a@b>", "FROM \"Real Name\"", true)]
    [InlineData("From: =?utf-8?q?Doe=2C?= =?utf-8?q?Jane?= <a@b>", "FROM doe,jane", true)]
    [InlineData("From: J\u00f6rg <a@b>", "FROM {5+}\r\nJ\u00c3\u00b6rg", true)]
    [InlineData("To: group: a@b, c@d;", "TO group", true)]
    [InlineData("To: group: a@b, c@d;", "TO c@d", true)]
    [InlineData("Sender: x (c) <a@b>", "HEADER Sender \"x <a@b\"", true)]
    [InlineData("Cc: a@b", "HEADER Cc \"\"", true)]
    [InlineData("Cc: a@b", "HEADER Bcc \"\"", false)]
    public async Task Addresses_are_searched_as_the_envelope_shows_them(string field, string key, bool isFound) =>
        Assert.Equal(isFound, await FindsAsync(field + "\r\n\r\nx\r\n", key));

    [Theory]
    [InlineData("Mon, 1 Jan 2024 23:30:00 -0800", "SENTON 1-Jan-2024", true)]
    [InlineData("1 Jan 24 10:00 GMT", "SENTON 1-Jan-2024", true)]
    [InlineData("Mon, 1 January 2024 10:00:00", "SENTON 1-Jan-2024", true)]
    [InlineData("garbage", "SENTBEFORE 1-Jan-2024", false)]
    [InlineData("garbage", "SENTON 7-Feb-2025", true)]
    [InlineData("", "SENTSINCE 7-Feb-2025", true)]
    public async Task Without_a_valid_date_the_arrival_date_is_searched(string date, string key, bool isFound) =>
        Assert.Equal(isFound, await FindsAsync($"Date: {date}\r\n\r\nx\r\n", key, "INBOX \" 7-Feb-2025 21:52:25 +0000\""));

    [Theory]
    [InlineData("\u00e9", "e\u0301")]
    [InlineData("\u1ec7", "e\u0323\u0302")]
    [InlineData("\u0439", "\u0438\u0306")]
    [InlineData("\u304c", "\u304b\u3099")]
    [InlineData("\uac01\uac00", "\u1100\u1161\u11a8\u1100\u1161")]
    [InlineData("a\u00df\u4f1a", "a\u00df\u4f1a")]
    public void Letters_and_marks_are_separated(string composed, string divided)
    {
        Assert.Equal(divided, CanonicalDecomposition.Of(composed));
        Assert.Equal(divided, CanonicalDecomposition.Of(divided));
    }

    private static async Task<bool> FindsAsync(string message, string key, string arguments = "INBOX")
    {
        await using var server = await ImapTestServer.StartAsync();
        await using var client = await server.LogInAsync();
        await client.AppendAsync(message, arguments);
        await client.OkAsync("SELECT INBOX");
        return (await client.OkAsync("SEARCH " + key)).Contains("* SEARCH 1\r\n", StringComparison.Ordinal);
    }

    private static string Literal(byte[] octets) => $"{{{octets.Length}+}}\r\n{Encoding.Latin1.GetString(octets)}";
}
