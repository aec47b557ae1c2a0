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

    [Theory]
    [InlineData(" secret ")]
    [InlineData("sécret")]
    public void The_octets_of_the_first_line_are_a_master_password_too(string line)
    {
        var account = MasterAccount.Load("proxy", Saved(Encoding.Latin1.GetBytes(line + "\n")));
        Assert.True(account.Matches("proxy", Encoding.Latin1.GetBytes(line)));
        Assert.False(account.Matches("proxy", "s\uFFFDcret"u8));
    }

    [Fact]
    public void A_file_with_only_a_byte_order_mark_is_empty() =>
        Assert.Contains("is empty", MasterAccount.FindProblem(Saved([.. "\uFEFF\r\n"u8])), StringComparison.Ordinal);

    [Fact]
    [Trait(Tier.Name, Tier.Servers)]
    public async Task Blanks_after_the_password_for_postgresql_count_only_if_the_server_wants_them()
    {
        Assert.SkipUnless(PostgresServer.IsInstalled, "postgresql is not installed");
        await using var server = await PostgresServer.StartAsync();
        await server.ExecuteAsync("CREATE ROLE bare LOGIN PASSWORD 'secret'; CREATE ROLE blank LOGIN PASSWORD 'secret '");
        foreach (var (host, role) in new[] { ("127.0.0.1", "bare"), ("127.0.0.1", "blank"), ("127.0.0.1,localhost", "bare") })
        {
            await using var source = new PostgresOptions
            {
                ConnectionString = $"Host={host};Port={server.Port};Username={role};Database=postgres;Timeout=120",
                PasswordFile = Saved([.. "\uFEFFsecret \r\n"u8]),
            }.CreateSource();
            await using var command = source.CreateCommand("SELECT current_user::text");
            Assert.Equal(role, await command.ExecuteScalarAsync(TestContext.Current.CancellationToken));
        }
    }

    private string Saved(byte[] octets)
    {
        File.WriteAllBytes(_folder.File("password"), octets);
        return _folder.File("password");
    }
}
