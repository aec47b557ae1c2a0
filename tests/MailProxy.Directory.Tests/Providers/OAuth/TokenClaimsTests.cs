using System.Net;
using System.Text;
using MailProxy.Directory.Providers.OAuth;
using Xunit;

namespace MailProxy.Directory.Tests.Providers.OAuth;

public sealed class TokenClaimsTests
{
    [Fact]
    public void A_name_with_half_a_surrogate_pair_is_malformed() =>
        Assert.Null(TokenClaims.TryParse("""{"alg":"RS256","\ud800":1}"""u8.ToArray()));

    [Theory]
    [InlineData("{\"aud\":\"mail\",\"\x80\":0}")]
    [InlineData("""{"aud":"mail","expires_in":"\ud800"}""")]
    [InlineData("""{"aud":"mail","name":"\ud800"}""")]
    public void An_answer_of_tokeninfo_that_is_not_unicode_is_malformed(string body) =>
        Assert.Null(TokenInfo.Read(HttpStatusCode.OK, Encoding.Latin1.GetBytes(body), DateTimeOffset.UnixEpoch));
}
