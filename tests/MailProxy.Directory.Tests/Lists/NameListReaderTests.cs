using System.Text;
using MailProxy.Directory.Lists;
using Xunit;

namespace MailProxy.Directory.Tests.Lists;

public sealed class NameListReaderTests
{
    [Theory]
    [InlineData("a@x.org\nB@X.org\n\n# a comment, with a comma\na@x.org")]
    [InlineData("\"a@x.org\"\r\n \"b@x.org\" \r\n\u001A")]
    [InlineData("'a@x.org',\r'b@x.org',\r")]
    [InlineData("a@x.org, <b@x.org>")]
    [InlineData("a@x.org\n\uFEFFb@x.org")]
    [InlineData("user,home\na@x.org,store-1\nb@x.org,store-2\nuser,home")]
    [InlineData("1\ta@x.org\tstore-1\n2\tb@x.org\t")]
    [InlineData("sep=;\nName;E-Mail\n\"Doe, A\";a@x.org\n;\nB;b@x.org")]
    [InlineData("Our users,,\n,,\nid,email,username\n1,private@y.org,a@x.org\n2,,b@x.org")]
    [InlineData("Our users\nuser;home\na@x.org;s1\nb@x.org;s1")]
    [InlineData("username,domain\na,x.org\nb,x.org")]
    public void Lists_are_read_as_people_save_them(string text) => Assert.Equal(["a@x.org", "b@x.org"], Read(Encoding.UTF8.GetBytes(text)));

    [Theory]
    [InlineData("alice\nmail\nbob", "alice mail bob")]
    [InlineData("alice\nb@x.org", "alice b@x.org")]
    [InlineData("Benutzer\nb@x.org", "benutzer b@x.org")]
    [InlineData("user,home\n,s1\no'brien@x.org,s1", "s1 o'brien@x.org")]
    [InlineData("\"a@x.org\nb@x.org", "\"a@x.org\nb@x.org")]
    [InlineData("user\n", "")]
    public void What_is_not_understood_is_not_dropped(string text, string names) => Assert.Equal(names, string.Join(' ', Read(Encoding.UTF8.GetBytes(text))));

    [Fact]
    public void A_name_comes_with_its_line() =>
        Assert.Equal([new(3, "a@x.org"), new ListedName(5, "b@x.org")], NameListReader.Read("# users\nuser\na@x.org\n\nb@x.org"u8));

    [Fact]
    public void Every_way_to_write_a_list_gives_its_names()
    {
        var random = new Random(1);
        T Any<T>(params T[] all) => all[random.Next(all.Length)];
        for (var round = 0; round < 500; round++)
        {
            string[] names = [.. Enumerable.Range(0, random.Next(1, 6)).Select(number => $"{Any("jörg", "o'brien", "a.b+c", "user")}{number}@example.org")];
            var (quote, more) = (Any("", "\""), Any("", ",s1", ";s1", "\ts1"));
            var rows = names.Prepend("user").Skip(random.Next(2)).Select(name => $"{quote}{Any(name, name.ToUpperInvariant())}{quote}{more}");
            var text = string.Join(Any("\n", "\r\n", "\r", "\n\n"), rows) + Any("", "\n");
            var encoding = Any(Encoding.UTF8, Encoding.Unicode, Encoding.BigEndianUnicode, Encoding.Latin1);

            Assert.Equal(names, Read([.. encoding is UnicodeEncoding ? encoding.GetPreamble() : Any(encoding.GetPreamble(), []), .. encoding.GetBytes(text)]));
        }
    }

    [Fact]
    public void No_octets_make_it_throw_or_return_an_empty_name()
    {
        var random = new Random(2);
        byte[] alphabet = [.. "user@\"',;\t\n\r#<> \0"u8, 0xFF, 0xFE];
        for (var round = 0; round < 5_000; round++)
        {
            Assert.DoesNotContain("", Read(random.GetItems(alphabet, random.Next(30))));
        }
    }

    private static string[] Read(byte[] octets) => [.. NameListReader.Read(octets).Select(name => name.Name)];
}
