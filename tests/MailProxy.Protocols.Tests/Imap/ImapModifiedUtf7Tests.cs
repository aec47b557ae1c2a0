using System.Text;
using CsCheck;
using MailProxy.Protocols.Imap;
using MailProxy.Protocols.Tests.Lines;
using Xunit;

namespace MailProxy.Protocols.Tests.Imap;

public sealed class ImapModifiedUtf7Tests
{
    [Theory]
    [InlineData("INBOX", "INBOX")]
    [InlineData("R&D", "R&-D")]
    [InlineData("Entwürfe", "Entw&APw-rfe")]
    [InlineData("~peter/mail/台北/日本語", "~peter/mail/&U,BTFw-/&ZeVnLIqe-")]
    [InlineData("😀", "&2D3eAA-")]
    public void Names_are_encoded_and_decoded(string name, string wire)
    {
        Assert.Equal(wire, ImapModifiedUtf7.Encode(name));
        Assert.True(ImapModifiedUtf7.TryDecode(Encoding.ASCII.GetBytes(wire), out var read));
        Assert.Equal(name, read);
    }

    [Theory]
    [InlineData("a&")]
    [InlineData("&AP")]
    [InlineData("&!!!!-")]
    [InlineData("&A-")]
    [InlineData("&AGE-")]
    [InlineData("&AAo-")]
    [InlineData("&2D0-")]
    [InlineData("&U/BTFw-")]
    [InlineData("&U,BTFw-&ZeVnLIqe-")]
    [InlineData("a\u00fc")]
    [InlineData("a\tb")]
    public void Other_forms_are_refused(string wire) =>
        Assert.False(ImapModifiedUtf7.TryDecode(Encoding.Latin1.GetBytes(wire), out _) && ImapModifiedUtf7.Encode(Decode(wire)) == wire);

    [Theory]
    [InlineData("x&y", "x&y")]
    [InlineData("R&D", "R&D")]
    [InlineData("R&-D", "R&D")]
    [InlineData("a-b&", "a-b&")]
    [InlineData("&&-", "&&")]
    [InlineData("R&D/Entw&APw-rfe", "R&D/Entwürfe")]
    [InlineData("Entw\u00c3\u00bcrfe", "Entwürfe")]
    [InlineData("Entw\u00fcrfe", "Entwürfe")]
    [InlineData("", "")]
    public void Unencoded_names_are_read_unchanged(string wire, string name) =>
        Assert.Equal(name, ImapModifiedUtf7.DecodeLoosely(Encoding.Latin1.GetBytes(wire)));

    [Fact]
    public void Both_decoders_read_valid_names_alike() =>
        Gen.Byte.Array[0, 30].Sample(octets =>
        {
            var loose = ImapModifiedUtf7.DecodeLoosely(octets);
            Assert.True(!ImapModifiedUtf7.TryDecode(octets, out var name) || name == loose);
        });

    [Fact]
    public void What_is_encoded_can_be_decoded() =>
        Gen.String[Gen.Char[' ', '\ud7ff'], 0, 20].Where(name => !name.Any(char.IsControl)).Sample(name =>
        {
            Assert.True(ImapModifiedUtf7.TryDecode(Encoding.ASCII.GetBytes(ImapModifiedUtf7.Encode(name)), out var read));
            Assert.Equal(name, read);
        });

    private static string Decode(string wire) => ImapModifiedUtf7.TryDecode(Encoding.Latin1.GetBytes(wire), out var name) ? name : "";

    [Theory]
    [InlineData("&", "-")]
    [InlineData("&", "")]
    [InlineData("&A", "-")]
    [InlineData("& ", "-")]
    [InlineData("&APw", "x-")]
    public void Many_ampersands_take_memory_in_proportion_to_the_name(string piece, string end)
    {
        var name = string.Concat(Enumerable.Repeat(piece, 5_000)) + " " + end;
        var octets = Cuts.Octets(name);
        var before = GC.GetAllocatedBytesForCurrentThread();

        var decoded = ImapModifiedUtf7.DecodeLoosely(octets);

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 100 * name.Length);
        Assert.Equal(name, decoded);
    }
}
