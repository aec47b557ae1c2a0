using System.Text.Json.Nodes;
using MailProxy.Directory.Providers.OAuth;
using Microsoft.AspNetCore.Http;
using Xunit;

namespace MailProxy.Directory.Tests.Providers.OAuth;

/// <summary>Entra ID has an issuer for each tenant and token version, and one key set for all.</summary>
public sealed class TenantIssuerTests
{
    private const string Ours = "11111111-2222-3333-4444-555555555555";
    private const string Theirs = "99999999-2222-3333-4444-555555555555";

    [Theory]
    [InlineData("/{0}/v2.0", "preferred_username", "scp", "IMAP.AccessAsUser.All")]
    [InlineData("/{0}/", "upn", "scp", "IMAP.AccessAsUser.All")]
    public async Task Both_versions_of_a_tenants_tokens_are_valid(string issuer, string claim, string scope, string granted)
    {
        await using var rig =
            await StartAsync(options => (options.Issuer, options.UserClaim) = (options.Issuer + issuer.Replace("{0}", Ours, StringComparison.Ordinal), claim));
        Assert.Null(rig.Directory.Unreadiness);
        string token(string tenant) => Token(rig, issuer, tenant, claim, scope, granted);

        Assert.Equal("alice@example.org", (await rig.LogInAsync(token(Ours), "alice@example.org", "XOAUTH2")).User?.Name);
        Assert.Equal(AuthenticationOutcome.NoSuchUser, (await rig.LogInAsync(token(Theirs))).Outcome);
    }

    [Fact]
    public async Task Only_listed_tenants_are_accepted()
    {
        await using var rig =
            await StartAsync(
                options => (options.Issuer, options.Tenants, options.UserClaim) = (options.Issuer + "/{tenantid}/v2.0", [Ours], "preferred_username"));
        Assert.Null(rig.Directory.Unreadiness);

        Assert.Equal("alice@example.org", (await rig.LogInAsync(Token(rig, "/{0}/v2.0", Ours))).User?.Name);
        Assert.Equal(AuthenticationOutcome.NoSuchUser, (await rig.LogInAsync(Token(rig, "/{0}/v2.0", Theirs))).Outcome);

        // The token's tenant id does not match the tenant in its issuer URL.
        Assert.Equal(
            AuthenticationOutcome.NoSuchUser,
            (await rig.LogInAsync(rig.Issuer.Token(claims => (claims["iss"], claims["tid"]) = ($"{rig.Issuer.Url}/{Theirs}/v2.0", Ours)))).Outcome);
    }

    [Fact]
    public async Task A_tenants_key_does_not_sign_for_other_tenants()
    {
        var owner = Ours;
        await using var rig = await StartAsync(
            options => (options.Issuer, options.Tenants, options.UserClaim) = (options.Issuer + "/{tenantid}/v2.0", [Ours, Theirs], "preferred_username"),
            key => key["issuer"] = $"https://login.microsoftonline.com/{owner}/v2.0");

        Assert.Equal(AuthenticationOutcome.Authenticated, (await rig.LogInAsync(Token(rig, "/{0}/v2.0", Ours))).Outcome);
        Assert.Equal(AuthenticationOutcome.WrongPassword, (await rig.LogInAsync(Token(rig, "/{0}/v2.0", Theirs))).Outcome);
    }

    [Fact]
    public void Tenants_must_be_listed()
    {
        var options = new OAuthOptions { Issuer = "https://login.microsoftonline.com/{tenantid}/v2.0", Audiences = ["api://mail"], UserClaim = "upn" };
        Assert.StartsWith("OAuth:Tenants: ", Assert.Single(options.Validate("OAuth")), StringComparison.Ordinal);
        options.Tenants.Add(Ours);
        Assert.Empty(options.Validate("OAuth"));
        Assert.Equal("https://login.microsoftonline.com/common/v2.0/.well-known/openid-configuration", options.Discovery!.AbsoluteUri);
        options.UserClaim = "email";
        Assert.StartsWith("OAuth:UserClaim: ", Assert.Single(options.Validate("OAuth")), StringComparison.Ordinal);
    }

    private static string Token(
        OAuthRig rig, string issuer, string tenant, string claim = "preferred_username", string scope = "scp", string granted = "IMAP.AccessAsUser.All") =>
            rig.Issuer.Token(
        claims =>
        {
            claims.Remove("email");
            claims.Remove("scope");
            (claims["iss"], claims["tid"], claims[claim], claims[scope]) = (rig.Issuer.Url + issuer.Replace("{0}", tenant, StringComparison.Ordinal), tenant,
                "Alice@Example.org", granted);
        },
        header => header["typ"] = "JWT");

    private static Task<OAuthRig> StartAsync(Action<OAuthOptions> change, Action<JsonObject>? mark = null) => OAuthRig.StartAsync(
        options =>
        {
            options.Scopes = ["IMAP.AccessAsUser.All"];
            change(options);
        },
        issuer =>
        {
            // The discovery document for all tenants ("common") has a placeholder instead of a tenant id.
            issuer.Instead = async context =>
            {
                if (!context.Request.Path.Value!.EndsWith("/.well-known/openid-configuration", StringComparison.Ordinal))
                {
                    return false;
                }

                var path = context.Request.Path.Value.Replace("/.well-known/openid-configuration", "", StringComparison.Ordinal);
                await context.Response.WriteAsync(new JsonObject
                {
                    ["issuer"] = issuer.Url + (path.EndsWith("/v2.0", StringComparison.Ordinal) ? "/{tenantid}/v2.0" : "/{tenantid}/"),
                    ["jwks_uri"] = issuer.Url + "/keys",
                }.ToJsonString());
                return true;
            };
            if (mark is not null)
            {
                var key = issuer.Key.ToJwk();
                mark(key);
                issuer.Keys = () => new JsonObject { ["keys"] = new JsonArray(key.DeepClone()) };
            }
        });
}
