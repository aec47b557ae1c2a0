using System.Text;
using MailProxy.Store.Access;
using MailProxy.Store.Engine.Postgres;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.Store.Tests.Access;

public sealed class PasswordFileTests : IDisposable
{
    private readonly TempDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("utf-8", "sécret")]
    [InlineData("utf-8", "\uFEFFsécret\r\n")]
    [InlineData("utf-8", "sécret \t\u00A0\rsecond line")]
    [InlineData("utf-8", "\uFEFF \r\nsécret\r\n")]
    [InlineData("utf-16", "\uFEFFsécret\r\n")]
    [InlineData("utf-16BE", "\uFEFF\nsécret\n")]
    public void The_master_password_is_read_however_an_editor_saved_it(string encoding, string text)
    {
        var account = MasterAccount.Load("proxy", Saved(Encoding.GetEncoding(encoding).GetBytes(text)));
        Assert.True(account.Matches("proxy", "sécret"u8));
        Assert.All<string>(["", " ", "\uFEFF", "\uFEFF ", "sécre"], wrong => Assert.False(account.Matches("proxy", Encoding.UTF8.GetBytes(wrong))));
    }

    [Fact]
    public void A_file_has_only_one_master_password() =>
        Assert.False(MasterAccount.Load("proxy", Saved([.. "secret \n"u8])).Matches("proxy", "secret "u8));

    [Fact]
    public void A_file_that_is_not_utf8_is_refused() =>
        Assert.Contains("save it as UTF-8", MasterAccount.FindProblem(Saved(Encoding.Latin1.GetBytes("sécret\n"))), StringComparison.Ordinal);

    [Fact]
    public void A_file_with_only_a_byte_order_mark_is_empty() =>
        Assert.Contains("is empty", MasterAccount.FindProblem(Saved([.. "\uFEFF\r\n"u8])), StringComparison.Ordinal);

    [Fact]
    [Trait(Tier.Name, Tier.Servers)]
    public async Task Blanks_after_the_password_for_postgresql_do_not_count()
    {
        Assert.SkipUnless(PostgresServer.IsInstalled, "postgresql is not installed");
        await using var server = await PostgresServer.StartAsync();
        await server.ExecuteAsync("CREATE ROLE bare LOGIN PASSWORD 'secret'");
        await using var source = new PostgresOptions
        {
            ConnectionString = $"Host=127.0.0.1;Port={server.Port};Username=bare;Database=postgres;Timeout=120",
            PasswordFile = Saved([.. "\uFEFFsecret \r\n"u8]),
        }.CreateSource();
        await using var command = source.CreateCommand("SELECT current_user::text");
        Assert.Equal("bare", await command.ExecuteScalarAsync(TestContext.Current.CancellationToken));
    }

    private string Saved(byte[] octets)
    {
        File.WriteAllBytes(_folder.File("password"), octets);
        return _folder.File("password");
    }
}
