using System.Text;
using MailProxy.Store.Mime;
using Xunit;

namespace MailProxy.Store.Tests.Mime;

public sealed class MimeCharsetsTests
{
    [Theory]
    [InlineData("utf-8")]
    [InlineData("UTF-8")]
    [InlineData("iso-8859-2")]
    [InlineData("iso-8859-15")]
    [InlineData("windows-1251")]
    [InlineData("cp1252")]
    [InlineData("koi8-r")]
    [InlineData("koi8-u")]
    [InlineData("gb2312")]
    [InlineData("gbk")]
    [InlineData("gb18030")]
    [InlineData("big5")]
    [InlineData("iso-2022-jp")]
    [InlineData("shift_jis")]
    [InlineData("euc-jp")]
    [InlineData("euc-kr")]
    [InlineData("ks_c_5601-1987")]
    [InlineData("macintosh")]
    [InlineData("tis-620")]
    [InlineData("utf8")]
    [InlineData("ascii")]
    [InlineData("latin1")]
    [InlineData("latin2")]
    [InlineData("ISO8859_15")]
    [InlineData("windows-cp1251")]
    [InlineData("cp-850")]
    [InlineData("x-sjis")]
    [InlineData("big5-hkscs")]
    [InlineData("iso-8859-8-i")]
    public void Character_sets_of_mail_are_known(string name) => Assert.NotNull(MimeCharsets.Find(name));

    [Theory]
    [InlineData("")]
    [InlineData("unheard-of")]
    [InlineData("utf-7")]
    [InlineData("cp99999")]
    [InlineData("\u00ff")]
    public void Other_names_are_unknown(string name) => Assert.Null(MimeCharsets.Find(name));

    [Theory]
    [InlineData("47 72 C3 B6", null, "Gr\u00f6")]
    [InlineData("47 72 F6", null, "Gr\u00f6")]
    [InlineData("47 72 C3 B6", "us-ascii", "Gr\u00f6")]
    [InlineData("80", "unheard-of", "\u20ac")]
    [InlineData("F0 D2", "koi8-r", "\u041f\u0440")]
    [InlineData("FE FF 00 47", "utf-16", "\ufeffG")]
    public void Text_without_a_valid_character_set_is_guessed(string octets, string? name, string expected) =>
        Assert.Equal(expected, MimeCharsets.Decode(Convert.FromHexString(octets.Replace(" ", "", StringComparison.Ordinal)), name));

    [Fact]
    public void All_character_sets_of_the_runtime_are_known()
    {
        var missing = Encoding.GetEncodings().Where(one => MimeCharsets.Find(one.Name) is null).Select(one => one.Name).ToList();
        Assert.Empty(missing);
    }
}
