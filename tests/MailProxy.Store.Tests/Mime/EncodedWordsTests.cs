using MailProxy.Store.Mime;
using Xunit;

namespace MailProxy.Store.Tests.Mime;

public sealed class EncodedWordsTests
{
    [Theory]
    [InlineData("a =?utf-8?q?b_c?= d", "a b c d")]
    [InlineData("=?utf-8?q?a?= \t=?latin1?Q?=F6?=", "a\u00f6")]
    [InlineData("=?utf-8?q?=C3?= =?UTF-8?q?=b6?=", "\u00f6")]
    [InlineData("=?utf-8?b?ww==?= =?utf-8?B?tg==?=", "\u00f6")]
    [InlineData("=?utf-8?b?YQ?= =?utf-8?b?Yg?=", "ab")]
    [InlineData("=?utf-8?b?YW?= =?utf-8?b?Jj?=", "abc")]
    [InlineData("x=?utf-8*de?q?a b?=y", "xa by")]
    [InlineData("=?utf-8?q?=41?=", "A")]
    [InlineData("=?utf-8?q??=a", "a")]
    [InlineData("=?utf-8?q?why?=?=", "why?=")]
    [InlineData("=?iso-2022-jp?B?GyRCMnEbKEI=?= =?iso-2022-jp?B?GyRCNUQbKEI=?=", "\u4f1a\u8b70")]
    [InlineData("=?unheard-of?q?=C3=B6?= \u00f6", "\u00f6 \u00f6")]
    [InlineData("\u00c3\u00b6", "\u00f6")]
    [InlineData("=?utf-8?q?no end", "=?utf-8?q?no end")]
    [InlineData("=? =?utf-8?x?a?= =?utf-8?q?=4?=", "=? =?utf-8?x?a?= =4")]
    public void Words_are_decoded(string octets, string text) => Assert.Equal(text, EncodedWords.Decode(octets));

    [Fact]
    public void An_incomplete_word_is_unchanged()
    {
        const string Word = "=?utf-8*en?q?a=41?=";
        Assert.All(Enumerable.Range(0, Word.Length), length => Assert.Equal(Word[..length], EncodedWords.Decode(Word[..length])));
    }
}
