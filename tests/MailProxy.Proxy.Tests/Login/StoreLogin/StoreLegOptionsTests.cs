using System.Security.Cryptography;
using MailProxy.Proxy.Login.AtStore;
using MailProxy.Proxy.Login.Connect;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.Proxy.Tests.Login.StoreLogin;

public sealed class StoreLegOptionsTests
{
    [Fact]
    public void Token_logins_need_a_private_key_and_an_issuer()
    {
        using var folder = new TempDirectory();
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        File.WriteAllText(folder.File("private"), key.ExportPkcs8PrivateKeyPem());
        File.WriteAllText(folder.File("public"), key.ExportSubjectPublicKeyInfoPem());
        Assert.Empty(Problems(folder.File("private")));
        Assert.Contains("Stores:TokenKeyFile: login is 'token'", Assert.Single(Problems(null)), StringComparison.Ordinal);
        Assert.Contains("holds no private key", Assert.Single(Problems(folder.File("public"))), StringComparison.Ordinal);
        Assert.Contains("There is no file", Assert.Single(Problems(folder.File("nothing"))), StringComparison.Ordinal);
        Assert.Contains("Stores:TokenIssuer", Assert.Single(Problems(folder.File("private"), "")), StringComparison.Ordinal);
    }

    // A store's entry in the catalog may ask for a login by token. So the token key is checked even if the default login method is a different one.
    [Fact]
    public void A_token_key_is_checked_whatever_the_default_login_is() =>
        Assert.Single(new StoreLegOptions { Login = StoreLoginMethod.Password, TokenKeyFile = "/nowhere/key" }.Validate("Stores"));

    private static List<string> Problems(string? file, string issuer = "mailproxy") =>
        [.. new StoreLegOptions { Login = StoreLoginMethod.Token, TokenKeyFile = file, TokenIssuer = issuer }.Validate("Stores")];
}
