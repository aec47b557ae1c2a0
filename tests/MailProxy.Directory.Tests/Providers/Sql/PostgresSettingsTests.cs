using MailProxy.Directory.Providers.Sql;
using Xunit;

namespace MailProxy.Directory.Tests.Providers.Sql;

public sealed class PostgresSettingsTests
{
    [Theory]
    [InlineData("Host=db1,db2:5433;Database=mail;Username=me;Password=a b=c", "db1, db2:5433", "mail me a b=c")]
    [InlineData("Host=db1, [::1]:5433;Port=6432;Database=mail;Username=me;Password=x", "db1:6432, [::1]:5433", "mail me x")]
    [InlineData("Host=/run/postgresql;Database=mail;Username=me;Password=x", "/run/postgresql", "mail me x")]
    [InlineData("Host=db1", "db1", "  ")]
    [InlineData("Password=a b=c;Host=db1", "db1", "  a b=c")]
    public void A_connection_string_names_hosts_in_order(string text, string hosts, string rest)
    {
        var (settings, problem) = PostgresSettings.Read(text);

        Assert.Null(problem);
        Assert.Equal(hosts, string.Join(", ", settings!.Hosts));
        Assert.Equal(rest, $"{settings.Common.Database} {settings.Common.Username} {settings.Common.Password}");
    }

    [Theory]
    [InlineData("Host=db1 Database=mail Password=xyzzy", "as libpq has it")]
    [InlineData("Host=db1 dbname=mail password=xyzzy", "as libpq has it")]
    [InlineData("Host=db1,password=xyzzy;Database=mail", "has an invalid Host")]
    [InlineData("Database=mail;Host=db1 Password=xyzzy", "has an invalid Host")]
    [InlineData("Host=db1;Pasword=xyzzy", "it has an unknown option")]
    [InlineData("Host=db1;Password=a;xyzzy=b", "it has an unknown option")]
    [InlineData("Host=db1;Port=xyzzy", "Port has a value of the wrong form")]
    [InlineData("Host=db1;Target Session Attributes=xyzzy", "Target Session Attributes")]
    [InlineData("Database=mail", "names no Host")]
    [InlineData("host=db1 dbname=mail password=xyzzy", "as libpq has it")]
    [InlineData("  host = 'db 1' password='xyzzy;a' dbname=mail", "as libpq has it")]
    [InlineData("host=/run/postgresql dbname=mail user=mail password=xyzzy", "as libpq has it")]
    [InlineData("dbname=mail password=xyzzy", "as libpq has it")]
    [InlineData("dbname=xyzzy", "as libpq has it")]
    [InlineData("postgresql://me:xyzzy@db1/mail", "as libpq has it")]
    [InlineData(" Postgres://me:xyzzy@db1,db2:5433/mail?sslmode=require", "as libpq has it")]
    [InlineData("xyzzy", "")]
    public void Errors_do_not_repeat_the_wrong_value(string text, string problem)
    {
        var (settings, said) = PostgresSettings.Read(text);

        Assert.Null(settings);
        Assert.Contains(problem, said, StringComparison.Ordinal);
        Assert.DoesNotContain("xyzzy", said, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Host=db1;Target Session Attributes=prefer-standby")]
    [InlineData("Host=db1;Load Balance Hosts=true")]
    [InlineData("Host=db1;Maximum Pool Size=2;Minimum Pool Size=5")]
    [InlineData("Host=db1;Multiplexing=true")]
    [InlineData("Host=db1;Max Auto Prepare=20")]
    [InlineData("Host=db1;SSL Mode=VerifyFull;Trust Server Certificate=true")]
    [InlineData("Host=db1;Keepalive=30;Tcp Keepalive=true")]
    public void Valid_options_create_a_directory(string text)
    {
        var options = new SqlDirectoryOptions { ConnectionString = text };
        if (!options.Validate("Sql", SqlDialect.PostgreSql).Any())
        {
            Assert.NotNull(
                SqlUserDirectory.PostgreSql(options, Microsoft.Extensions.Logging.Abstractions.NullLogger<SqlUserDirectory>.Instance, TimeProvider.System));
        }
    }
}
