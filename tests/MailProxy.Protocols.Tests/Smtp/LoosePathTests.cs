using System.Text;
using MailProxy.Protocols.Smtp;
using MailProxy.Protocols.Tests.Lines;
using Xunit;

namespace MailProxy.Protocols.Tests.Smtp;

/// <summary>The expected addresses are what Postfix 3.7 logs for the same arguments.</summary>
public sealed class LoosePathTests
{
    [Theory]
    [InlineData("a@b.example", "a@b.example")]
    [InlineData("  a@b.example  ", "a@b.example")]
    [InlineData("\t<a@b.example>\t", "a@b.example")]
    [InlineData("a@b.example>", "a@b.example")]
    [InlineData("<<a@b.example>>", "a@b.example")]
    [InlineData("<a@b.example>>", "a@b.example")]
    [InlineData("< a@b.example >", "a@b.example")]
    [InlineData("<a @ b . example>", "a@b.example")]
    [InlineData("<a. b@c.example>", "a.b@c.example")]
    [InlineData("<abc..def.@example.com>", "\"abc..def.\"@example.com")]
    [InlineData("<\"abc..def.\"@example.com>", "\"abc..def.\"@example.com")]
    [InlineData("<.a@c.example>", "\".a\"@c.example")]
    [InlineData("<\"a b\"@c.example>", "\"a b\"@c.example")]
    [InlineData("\"a b\"@c.example", "\"a b\"@c.example")]
    [InlineData("<\"a\".\"b\"@c.example>", "a.b@c.example")]
    [InlineData("<a.\"b\"@c.example>", "a.b@c.example")]
    [InlineData("<Joe Doe <a@b.example>>", "a@b.example")]
    [InlineData("<a@b.example (a comment (in it))>", "a@b.example")]
    [InlineData("<(a comment) a@b.example>", "a@b.example")]
    [InlineData("<@b.example>", "\"\"@b.example")]
    [InlineData("<a@b.example.>", "a@b.example")]
    [InlineData("<a@b@c.example>", "\"a@b\"@c.example")]
    [InlineData("<a:b@c.example>", "\"a:b\"@c.example")]
    [InlineData("<a\\b@c.example>", "ab@c.example")]
    [InlineData("<a\\@b@c.example>", "\"a@b\"@c.example")]
    [InlineData("<\"a@b.example\">", "a@b.example")]
    [InlineData("<a@b.example>;", "a@b.example")]
    [InlineData("a@b.example,", "a@b.example")]
    [InlineData("<a@b.example;>", "a@b.example")]
    [InlineData("<'a'@b.example>", "'a'@b.example")]
    [InlineData("<a/b=c{d}@e.example>", "a/b=c{d}@e.example")]
    [InlineData("<@r1.example:abc..def@b.example>", "\"abc..def\"@b.example")]
    [InlineData("<root>", "root")]
    [InlineData("root", "root")]
    [InlineData("<\"a\">", "a")]
    [InlineData("<Postmaster>", "Postmaster")]
    [InlineData("<a@[192.0.2.1]>", "a@[192.0.2.1]")]
    [InlineData("<δοκιμή@παράδειγμα.example>", "δοκιμή@παράδειγμα.example")]
    public void Addresses_of_devices_become_valid(string written, string address)
    {
        foreach (var (keyword, kind) in new[] { ("FROM:", SmtpPathKind.Reverse), ("to:", SmtpPathKind.Forward) })
        {
            foreach (var buffer in Cuts.Of(Encoding.UTF8.GetBytes(keyword + written)))
            {
                Assert.Equal(ReadStatus.Done, SmtpPath.TryParseLoosely(buffer, kind, out var path));
                Assert.Equal(address, path!.Address);
            }

            if (address.Contains('@', StringComparison.Ordinal))
            {
                Assert.Equal(ReadStatus.Done, SmtpPath.TryParse(new(Encoding.UTF8.GetBytes($"{keyword}<{address}>")), kind, out var again));
                Assert.Equal(address, again!.Address);
            }
        }
    }

    [Theory]
    [InlineData("")]
    [InlineData("   ")]
    [InlineData("<a@b.example")]
    [InlineData("<a@b.example>SIZE=1")]
    [InlineData("<a@>")]
    [InlineData("<a@b..c>")]
    [InlineData("<a@.b>")]
    [InlineData("<a@-b>")]
    [InlineData("<a,b@c.example>")]
    [InlineData("<a;b@c.example>")]
    [InlineData("<a b@c.example>")]
    [InlineData("<a@b c.example>")]
    [InlineData("<\"a\"b@c.example>")]
    [InlineData("<a@[1.2.3]>")]
    [InlineData("<a@b.example><c@d.example>")]
    [InlineData("Joe <a@b.example>")]
    [InlineData("<a@b.example>, <c@d.example>")]
    [InlineData("'a@b.example'")]
    [InlineData("[a@b.example]")]
    [InlineData("<\"a@b.example>")]
    [InlineData("<a\\")]
    [InlineData("<(a@b.example>")]
    [InlineData("<a\x01@b.example>")]
    [InlineData("<\"a\x7F\"@b.example>")]
    [InlineData("<a\\\x01@b.example>")]
    [InlineData("<\xE9@b.example>")]
    [InlineData("<a\xC2\x85@b.example>")]
    public void Unreadable_addresses_are_malformed(string written)
    {
        foreach (var buffer in Cuts.Of("FROM:" + written))
        {
            Assert.Equal(ReadStatus.Malformed, SmtpPath.TryParseLoosely(buffer, SmtpPathKind.Reverse, out var path));
            Assert.Null(path);
        }
    }

    [Theory]
    [InlineData("<>")]
    [InlineData("< >")]
    [InlineData("\"\"")]
    public void Only_a_sender_may_be_empty(string written)
    {
        Assert.Equal(ReadStatus.Done, SmtpPath.TryParseLoosely(new(Cuts.Octets("FROM:" + written)), SmtpPathKind.Reverse, out var path));
        Assert.Equal("", path!.Address);
        Assert.Equal(ReadStatus.Malformed, SmtpPath.TryParseLoosely(new(Cuts.Octets("TO:" + written)), SmtpPathKind.Forward, out _));
    }

    [Theory]
    [InlineData("a@b.example SIZE=100")]
    [InlineData("<a@b.example>\tSIZE=100")]
    [InlineData("<<a@b.example>>  size=100")]
    public void Parameters_are_read_after_the_address(string written)
    {
        Assert.Equal(ReadStatus.Done, SmtpPath.TryParseLoosely(new(Cuts.Octets("FROM:" + written)), SmtpPathKind.Reverse, out var path));
        Assert.Equal("a@b.example", path!.Address);
        Assert.Equal("100", path.Parameters["SIZE"]);
    }

    // Long local parts occur in replies to ticket systems, and in bounce addresses that encode the recipient (VERP, SRS).
    [Theory]
    [InlineData(65, ReadStatus.Done)]
    [InlineData(244, ReadStatus.Done)]
    [InlineData(245, ReadStatus.TooLong)]
    public void A_recipient_may_have_a_long_local_part(int length, ReadStatus expected) =>
        Assert.Equal(expected, SmtpPath.TryParseLoosely(new(Cuts.Octets($"TO:<{new string('l', length)}@b.example>")), SmtpPathKind.Forward, out _));
}
