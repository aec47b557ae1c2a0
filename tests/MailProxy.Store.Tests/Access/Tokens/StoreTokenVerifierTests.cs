using System.Security.Cryptography;
using System.Text;
using MailProxy.Store.Access;
using MailProxy.Store.Access.Tokens;
using MailProxy.Store.Tests.Serving;
using Microsoft.IdentityModel.Tokens;
using Xunit;

namespace MailProxy.Store.Tests.Access.Tokens;

public sealed class StoreTokenVerifierTests : IDisposable
{
    private readonly TokenRig _rig = new();

    public void Dispose() => _rig.Dispose();

    [Theory]
    [InlineData("alice@example.org")]
    [InlineData("")]
    public async Task A_token_from_a_proxy_logs_its_user_in(string user)
    {
        var result = await _rig.VerifyAsync(_rig.Make(), user);
        Assert.Equal((AccessOutcome.Granted, "alice@example.org", "OAUTHBEARER by token of session gy11z1"), (result.Outcome, result.User, result.Detail));
    }

    [Fact]
    public async Task A_token_can_be_used_once()
    {
        var token = _rig.Make();
        Assert.Equal(AccessOutcome.Granted, (await _rig.VerifyAsync(token)).Outcome);
        await RefusedAsync(token, "that was already used");

        // The token stays valid for its lifetime plus the allowed clock skew, and then expires.
        _rig.Time.Advance(StoreToken.Lifetime + StoreToken.ClockSkew - TimeSpan.FromSeconds(1));
        await RefusedAsync(token, "that was already used");
        _rig.Time.Advance(TimeSpan.FromSeconds(1));
        await RefusedAsync(token, "not valid now");
    }

    [Fact]
    public async Task A_token_that_was_used_early_cannot_be_used_again_later()
    {
        var token = _rig.Make(token => (token.NotBefore, token.Expires) = (token.NotBefore + StoreToken.ClockSkew, token.Expires + StoreToken.ClockSkew));
        Assert.Equal(AccessOutcome.Granted, (await _rig.VerifyAsync(token)).Outcome);
        _rig.Time.Advance(StoreToken.Lifetime + (2 * StoreToken.ClockSkew) - TimeSpan.FromSeconds(1));
        await RefusedAsync(token, "that was already used");
    }

    [Fact]
    public async Task A_token_for_another_store_is_refused() => await RefusedAsync(_rig.Make(token => token.Audience = "store-2"), "for another store");

    [Fact]
    public async Task A_token_from_another_issuer_is_refused() => await RefusedAsync(_rig.Make(token => token.Issuer = "elsewhere"), "from another issuer");

    [Fact]
    public async Task A_token_for_another_protocol_is_refused()
    {
        await RefusedAsync(_rig.Make(token => token.Claims[StoreToken.Protocol] = "pop3"), "for another protocol");
        await RefusedAsync(_rig.Make(token => token.Claims.Remove(StoreToken.Protocol)), "for another protocol");
    }

    [Fact]
    public async Task A_token_for_another_user_is_refused()
    {
        var result = await _rig.VerifyAsync(_rig.Make(), "bob@example.org");
        Assert.Equal((AccessOutcome.Refused, "", "OAUTHBEARER with a token for another user"), (result.Outcome, result.User, result.Detail));
    }

    [Theory]
    [InlineData("nobody")]
    [InlineData("alice\r\n@example.org")]
    [InlineData("")]
    public async Task A_token_without_a_valid_user_is_refused(string subject) =>
        await RefusedAsync(_rig.Make(token => token.Claims["sub"] = subject), "without a valid user", "");

    [Fact]
    public async Task A_token_without_an_id_or_with_one_that_is_too_long_is_refused()
    {
        await RefusedAsync(_rig.Make(token => token.Claims.Remove("jti")), "without an id");
        await RefusedAsync(_rig.Make(token => token.Claims["jti"] = new string('x', 65)), "without an id");
    }

    [Fact]
    public async Task An_expired_token_is_refused()
    {
        var token = _rig.Make();
        _rig.Time.Advance(StoreToken.Lifetime + StoreToken.ClockSkew);
        await RefusedAsync(token, "not valid now");
    }

    [Theory]
    [InlineData(30, true)]
    [InlineData(31, false)]
    public async Task Clocks_may_be_half_a_minute_apart(int seconds, bool isGood)
    {
        var token = _rig.Make(token =>
        {
            token.NotBefore += TimeSpan.FromSeconds(seconds);
            token.Expires += TimeSpan.FromSeconds(seconds);
        });
        Assert.Equal(isGood ? AccessOutcome.Granted : AccessOutcome.Refused, (await _rig.VerifyAsync(token)).Outcome);
    }

    [Fact]
    public async Task A_token_that_is_valid_for_too_long_is_refused()
    {
        await RefusedAsync(_rig.Make(token => token.Expires += TimeSpan.FromSeconds(1)), "valid for too long");
        await RefusedAsync(_rig.Make(token => token.Expires = null), "not valid now");
        await RefusedAsync(_rig.Make(token => token.NotBefore = null), "not valid now");
    }

    [Fact]
    public async Task An_unknown_key_is_refused_whatever_its_id()
    {
        using var stranger = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        await RefusedAsync(_rig.Make(key: stranger), "whose key is not in the keys file");
        await RefusedAsync(_rig.Make(key: stranger, keyId: TokenRig.KeyIdOf(_rig.Key)), "with a wrong signature");
        await RefusedAsync(_rig.Make(keyId: "unknown"), "whose key is not in the keys file");
    }

    [Fact]
    public async Task A_token_without_a_signature_is_refused()
    {
        var signed = _rig.Make().Split('.');
        var header = Base64UrlEncoder.Encode($$"""{"alg":"none","typ":"{{StoreToken.Type}}","kid":"{{TokenRig.KeyIdOf(_rig.Key)}}"}""");
        await RefusedAsync($"{header}.{signed[1]}.", "");
        await RefusedAsync($"{signed[0]}.{signed[1]}.", "");
        await RefusedAsync($"{signed[0]}.{signed[1]}", "");
    }

    [Fact]
    public async Task A_token_signed_with_the_public_key_as_a_secret_is_refused()
    {
        // An algorithm confusion attack: HS256 with the public key as the secret.
        foreach (var secret in new[] { Encoding.ASCII.GetBytes(_rig.Key.ExportSubjectPublicKeyInfoPem()), _rig.Key.ExportSubjectPublicKeyInfo() })
        {
            var key = new SymmetricSecurityKey(secret) { KeyId = TokenRig.KeyIdOf(_rig.Key) };
            await RefusedAsync(_rig.Make(token => token.SigningCredentials = new SigningCredentials(key, SecurityAlgorithms.HmacSha256)), "");
        }
    }

    [Fact]
    public async Task A_token_of_another_type_is_refused() =>
        await RefusedAsync(_rig.Make(token => token.TokenType = "JWT"), "of another type");

    [Fact]
    public async Task A_changed_token_is_refused()
    {
        var parts = _rig.Make().Split('.');
        var payload = Base64UrlEncoder.Decode(parts[1]).Replace("alice@", "bob@", StringComparison.Ordinal);
        await RefusedAsync($"{parts[0]}.{Base64UrlEncoder.Encode(payload)}.{parts[2]}", "with a wrong signature", "bob@example.org");
    }

    [Theory]
    [InlineData("")]
    [InlineData("nonsense")]
    [InlineData("x.y.z")]
    [InlineData("....")]
    [InlineData("a.b.c.d.e")]
    public async Task Malformed_tokens_are_refused(string token) => await RefusedAsync(token, "");

    [Fact]
    public async Task When_too_many_tokens_are_remembered_new_ones_fail_temporarily()
    {
        using var rig = new TokenRig(mostRemembered: 2);
        var first = rig.Make();
        Assert.Equal(AccessOutcome.Granted, (await rig.VerifyAsync(first)).Outcome);
        Assert.Equal(AccessOutcome.Granted, (await rig.VerifyAsync(rig.Make())).Outcome);
        Assert.Equal(AccessOutcome.Unavailable, (await rig.VerifyAsync(rig.Make())).Outcome);
        Assert.Equal(AccessOutcome.Refused, (await rig.VerifyAsync(first)).Outcome);
        rig.Time.Advance(StoreToken.Lifetime + (2 * StoreToken.ClockSkew) + TimeSpan.FromSeconds(1));
        Assert.Equal(AccessOutcome.Granted, (await rig.VerifyAsync(rig.Make())).Outcome);
    }

    [Fact]
    public async Task Old_and_new_keys_work_together_and_a_bad_file_is_ignored()
    {
        using var next = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        await RefusedAsync(_rig.Make(key: next), "whose key is not in the keys file");
        await WriteAsync(_rig.Key.ExportSubjectPublicKeyInfoPem() + "\n" + next.ExportSubjectPublicKeyInfoPem());
        Assert.Equal(AccessOutcome.Granted, (await _rig.VerifyAsync(_rig.Make(key: next))).Outcome);
        Assert.Equal(AccessOutcome.Granted, (await _rig.VerifyAsync(_rig.Make())).Outcome);
        await WriteAsync("-----BEGIN PUBLIC KEY-----\nAAAA\n-----END PUBLIC KEY-----\n");
        Assert.Equal(AccessOutcome.Granted, (await _rig.VerifyAsync(_rig.Make())).Outcome);
        await WriteAsync(next.ExportSubjectPublicKeyInfoPem());
        await RefusedAsync(_rig.Make(), "whose key is not in the keys file");
        Assert.Equal(AccessOutcome.Granted, (await _rig.VerifyAsync(_rig.Make(key: next))).Outcome);

        async Task WriteAsync(string text)
        {
            await File.WriteAllTextAsync(_rig.KeysFile, text);
            _rig.Time.Advance(TimeSpan.FromSeconds(31));
        }
    }

    [Fact]
    public async Task Tokens_need_tls()
    {
        await using var clear = await ConnectionPair.ConnectAsync();
        await using var encrypted = await ConnectionPair.ConnectWithTlsAsync(null);
        Assert.Empty(_rig.Access.Mechanisms(clear.ServerTls));
        Assert.Equal(["OAUTHBEARER"], _rig.Access.Mechanisms(encrypted.ServerTls));
        var message = Convert.FromBase64String(TokenRig.Message(_rig.Make()));
        Assert.Equal(AccessOutcome.NotOffered, (await _rig.Access.AuthenticateAsync("OAUTHBEARER", message, clear.ServerTls, "imap")).Outcome);
        Assert.Equal(AccessOutcome.Granted, (await _rig.Access.AuthenticateAsync("oauthbearer", message, encrypted.ServerTls, "imap")).Outcome);
    }

    private async Task RefusedAsync(string token, string why, string user = "alice@example.org")
    {
        var result = await _rig.VerifyAsync(token, user);
        Assert.Equal((AccessOutcome.Refused, ""), (result.Outcome, result.User));
        Assert.Contains(why, result.Detail, StringComparison.Ordinal);
        Assert.True(token.Length == 0 || !result.Detail.Contains(token, StringComparison.Ordinal));
    }
}
