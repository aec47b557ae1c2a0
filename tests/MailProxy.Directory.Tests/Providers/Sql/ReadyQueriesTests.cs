using MailProxy.Directory.Providers.Sql;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.Directory.Tests.Providers.Sql;

/// <summary>
/// Tests the built-in queries for the databases of other products. The tables have the relevant columns, with those products' names, types and defaults. In
/// each database, "alice" is a normal user, "off" is disabled, "bob" may not send, and "team" is an alias for alice and bob. All other mail for example.net
/// goes to alice.
/// </summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class ReadyQueriesTests(MariaDbServer server) : IClassFixture<MariaDbServer>
{
    private const string Text = "VARCHAR(255) NOT NULL DEFAULT ''";
    private const string On = "TINYINT(1) NOT NULL DEFAULT 1";
    private const string Off = "TINYINT(1) NOT NULL DEFAULT 0";
    private const string No = "ENUM('n','y') NOT NULL DEFAULT 'n'";

    // openssl passwd -6 -salt mailproxy secret
    private const string Crypt = "$6$mailproxy$ZebYMfogy83M6fBQTYr95B8blfcE5kzUduOdlot1eS5GJH6ZN1Ao2uymET5y1kxdcgnFC5ABuip7jKLd10NqG.";

    private const string Domains = $"""
        CREATE TABLE domain (domain {Text} PRIMARY KEY, backupmx {Off}, active {On});
        CREATE TABLE alias_domain (alias_domain {Text} PRIMARY KEY, target_domain {Text}, active {On});
        INSERT INTO domain VALUES ('example.org', 0, 1), ('example.net', 0, 1), ('other.example', 0, 1), ('backup.example', 1, 1), ('closed.example', 0, 0);
        INSERT INTO alias_domain VALUES ('other.example', 'example.org', 1);

        """;

    private static readonly string[] Senders =
        ["alice@example.org", "bob@example.org", "carol@other.example", "dave@sub.example.org", "eve@example.net"];

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Postfixadmin(bool isOld)
    {
        await using var directory = await OpenAsync("postfixadmin", Domains + $"""
            CREATE TABLE mailbox (username {Text} PRIMARY KEY, password {Text}, quota BIGINT NOT NULL DEFAULT 0, active {On}, smtp_active {On})
              COLLATE latin1_general_ci;
            CREATE TABLE alias (address {Text} PRIMARY KEY, goto TEXT NOT NULL, active {On}) COLLATE latin1_general_ci;
            INSERT INTO mailbox VALUES ('alice@example.org', '{Crypt}', 0, 1, 1), ('bob@example.org', '{Crypt}', 0, 1, 0), ('off@example.org', '{Crypt}', 0, 0, 1);
            INSERT INTO alias VALUES ('alice@example.org', 'alice@example.org,alice#example.org@autoreply.example.org', 1), ('off@example.org', 'off@example.org', 0),
              ('team@example.org', 'alice@example.org,bob@example.org,off@example.org', 1), ('@example.net', 'alice@example.org', 1),
              ('guest@example.org', 'guest#EXT#@far.example', 1), ('@both.example', 'alice@example.org', 1), ('own@both.example', 'bob@example.org', 1),
              ('@caught.example', 'bob@example.org', 1);
            INSERT INTO alias_domain VALUES ('both.example', 'example.org', 1), ('caught.example', 'example.net', 1);
            ALTER TABLE domain ADD password_expiry INT DEFAULT 0;
            ALTER TABLE mailbox ADD password_expiry DATETIME NOT NULL DEFAULT '2000-01-01', ADD totp_secret VARCHAR(255);
            UPDATE domain SET password_expiry = 365 WHERE domain = 'example.net';
            INSERT INTO mailbox (username, password, password_expiry, totp_secret) VALUES ('late@example.net', '{Crypt}', '2001-01-01', NULL),
              ('fresh@example.net', '{Crypt}', '2999-01-01', NULL), ('careful@example.net', '{Crypt}', '2999-01-01', 'SECRET');
            {(isOld ? "ALTER TABLE mailbox DROP smtp_active, DROP password_expiry, DROP totp_secret; ALTER TABLE domain DROP password_expiry" : "")}
            """);
        Assert.Equal(AuthenticationOutcome.Authenticated, await directory.OutcomeAsync("fresh@example.net", "secret"));
        Assert.Equal(isOld ? "Authenticated" : "Expired", (await directory.OutcomeAsync("late@example.net", "secret")).ToString());
        Assert.Equal(isOld, await directory.OutcomeAsync("careful@example.net", "secret") == AuthenticationOutcome.Authenticated);
        await LeadAsync(directory, ("late@example.net", "late"));
        await HoldsAsync(directory, limitsSending: !isOld);
        await LeadAsync(
            directory, ("team@other.example", "alice bob"), ("guest@example.org", "guest#EXT#@far.example"), ("bob+shop@both.example", "bob"),
            ("team@both.example", "alice bob"), ("own@both.example", "bob"), ("nobody@both.example", "alice"), ("nobody@caught.example", "alice"));

        // These letters are not in Latin-1.
        Assert.Equal("alice", await RecipientsAsync(directory, "алиса@both.example"));
        Assert.Equal(AuthenticationOutcome.NoSuchUser, await directory.OutcomeAsync("алиса@example.org", "secret"));
        Assert.Equal("NoSuchUser", await RecipientsAsync(directory, "алиса@example.org"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Mailcow(bool isOld)
    {
        await using var directory = await OpenAsync("mailcow", Domains + $$"""
            CREATE TABLE mailbox (username {{Text}} PRIMARY KEY, password {{Text}}, domain {{Text}}, active {{On}}, attributes JSON, kind VARCHAR(100) NOT NULL DEFAULT '',
              authsource ENUM('mailcow', 'keycloak', 'generic-oidc', 'ldap') DEFAULT 'mailcow');
            CREATE TABLE app_passwd (name {{Text}}, mailbox {{Text}}, password {{Text}}, active {{On}}, pop3_access {{On}}, imap_access {{On}}, smtp_access {{On}},
              sieve_access {{On}}, dav_access {{On}}, eas_access {{On}});
            CREATE TABLE alias (address {{Text}} UNIQUE, goto TEXT NOT NULL, domain VARCHAR(255) NOT NULL DEFAULT 'example.org', active {{On}});
            CREATE TABLE spamalias (address {{Text}}, goto TEXT NOT NULL, validity INT, permanent {{Off}});
            INSERT INTO mailbox (username, password, domain, active, attributes, authsource) VALUES
              ('alice@example.org', '{SHA512-CRYPT}{{Crypt}}', 'example.org', 1, '{"imap_access": "1"}', 'mailcow'),
              ('bob@example.org', '{SHA512-CRYPT}{{Crypt}}', 'example.org', 1, '{"smtp_access": "0"}', NULL),
              ('off@example.org', '{SHA512-CRYPT}{{Crypt}}', 'example.org', 0, '{}', 'mailcow'),
              ('gets@example.org', '{SHA512-CRYPT}{{Crypt}}', 'example.org', 2, '{}', 'mailcow'),
              ('ldap@example.org', '{SHA512-CRYPT}{{Crypt}}', 'example.org', 1, '{}', 'ldap');
            INSERT INTO app_passwd (name, mailbox, password, active, pop3_access) VALUES
              ('phone', 'alice@example.org', '{PLAIN}phone', 1, 0), ('lost', 'alice@example.org', '{PLAIN}lost', 0, 1);
            INSERT INTO alias (address, goto) SELECT username, username FROM mailbox;
            INSERT INTO alias (address, goto) VALUES
              ('team@example.org', 'alice@example.org,bob@example.org'), ('@example.net', 'alice@example.org'), ('spam@example.org', 'spam@localhost');
            INSERT INTO alias_domain VALUES ('alias.example', 'example.org', 1), ('former.example', 'example.org', 0);
            INSERT INTO alias (address, goto, domain) VALUES ('info@alias.example', 'bob@example.org', 'alias.example'),
              ('@alias.example', 'alice@example.org', 'alias.example'), ('info@former.example', 'bob@example.org', 'former.example');
            INSERT INTO mailbox (username, domain) VALUES ('rowless@example.org', 'example.org');
            INSERT INTO spamalias VALUES ('new@example.org', 'bob@example.org', 2147483647, 0), ('old@example.org', 'bob@example.org', 1, 0),
              ('kept@example.org', 'bob@example.org', 1, 1);
            ALTER TABLE alias ADD internal {{Off}}, ADD sender_allowed {{On}};
            INSERT INTO alias (address, goto, internal, sender_allowed) VALUES ('staff@example.org', 'bob@example.org', 1, 0),
              ('contact@example.org', 'staff@example.org', 0, 1), ('bin@example.net', 'null@localhost', 0, 1), ('off@example.net', 'off@example.net', 0, 1);
            INSERT INTO mailbox (username, domain, active, kind) VALUES ('off@example.net', 'example.net', 0, ''), ('room@example.net', 'example.net', 1, 'location');
            {{(isOld ? "ALTER TABLE mailbox DROP authsource; ALTER TABLE spamalias DROP permanent; ALTER TABLE alias DROP internal, DROP sender_allowed" : "")}}
            """);
        await LeadAsync(directory, ("bin@example.net", "NoSuchUser"), ("off@example.net", "NoSuchUser"), ("room@example.net", "NoSuchUser"));
        var staff = isOld ? "everybody" : "alice@example.org bob@example.org carol@other.example";
        await WriteAsync(directory, ("staff@example.org", staff), ("staff+x@example.org", staff), ("contact@example.org", "everybody"));
        await SendAsAsync(directory, ("staff@example.org", isOld ? "bob" : ""), ("team@example.org", "alice bob"));
        await HoldsAsync(directory);
        Assert.Equal(AuthenticationOutcome.Authenticated, await directory.OutcomeAsync("alice@example.org", "phone"));
        Assert.Equal(AuthenticationOutcome.WrongPassword, await directory.OutcomeAsync("alice@example.org", "phone", "pop3"));
        Assert.Equal(AuthenticationOutcome.WrongPassword, await directory.OutcomeAsync("alice@example.org", "lost"));
        Assert.Equal(AuthenticationOutcome.Disabled, await directory.OutcomeAsync("gets@example.org", "secret"));
        Assert.Equal(isOld, await directory.OutcomeAsync("ldap@example.org", "secret") == AuthenticationOutcome.Authenticated);
        await LeadAsync(
            directory, ("info@alias.example", "bob"), ("info+shop@alias.example", "bob"), ("bob@alias.example", "bob"), ("gets@alias.example", "gets"),
            ("anybody@alias.example", "alice"), ("info@former.example", "NotOurDomain"), ("rowless@example.org", "rowless"));
        foreach (var (name, expected) in new[] { ("gets", "gets"), ("new", "bob"), ("old", "NoSuchUser"), ("spam", "NoSuchUser"), ("kept", isOld ? "NoSuchUser" : "bob") })
        {
            Assert.Equal(expected, await RecipientsAsync(directory, $"{name}@example.org"));
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task IRedMail(bool isOld)
    {
        await using var directory = await OpenAsync("iredmail", Domains + $"""
            CREATE TABLE mailbox (username {Text} PRIMARY KEY, password {Text}, domain {Text}, active {On}, enablesmtpsecured {On}, quota BIGINT NOT NULL DEFAULT 0,
              allow_nets TEXT, enableimapsecured {On}, enablepop3secured {On}, enablesievesecured {On}, enablemanagesievesecured {On}, enabledeliver {On});
            CREATE TABLE forwardings (address {Text}, forwarding {Text}, domain {Text}, active {On}, UNIQUE (address, forwarding));
            INSERT INTO mailbox (username, password, domain, active, enablesmtpsecured) VALUES ('alice@example.org', '{Crypt}', 'example.org', 1, 1),
              ('bob@example.org', '{Crypt}', 'example.org', 1, 0), ('off@example.org', '{Crypt}', 'example.org', 0, 1);
            INSERT INTO forwardings SELECT username, username, domain, 1 FROM mailbox;
            INSERT INTO forwardings VALUES ('team@example.org', 'alice@example.org', 'example.org', 1), ('team@example.org', 'bob@example.org', 'example.org', 1),
              ('example.net', 'alice@example.org', 'example.net', 1);
            INSERT INTO alias_domain VALUES ('former.example', 'closed.example', 1);
            INSERT INTO mailbox (username, password, domain) VALUES ('rowless@example.org', '{Crypt}', 'example.org');
            ALTER TABLE forwardings ADD is_alias {Off};
            CREATE TABLE alias (address {Text} PRIMARY KEY, accesspolicy VARCHAR(30) NOT NULL DEFAULT '');
            CREATE TABLE moderators (address {Text}, moderator {Text});
            INSERT INTO domain VALUES ('sub.example.org', 0, 1);
            INSERT INTO alias VALUES ('public@example.org', 'public'), ('domain@example.org', 'domain'), ('subdomain@example.org', 'subdomain'),
              ('members@example.org', 'membersOnly'), ('moderated@example.org', 'moderatorsOnly'), ('allowed@example.org', 'allowedOnly'),
              ('both@example.org', 'membersAndModeratorsOnly'), ('team@example.org', '');
            INSERT INTO forwardings SELECT address, 'bob@example.org', 'example.org', 1, 0 FROM alias WHERE accesspolicy <> '';
            INSERT INTO moderators VALUES ('moderated@example.org', '*@sub.example.org'), ('both@example.org', 'alice@example.org');
            INSERT INTO forwardings VALUES ('robert@example.org', 'bob@example.org', 'example.org', 1, 1),
              ('list@example.net', 'list@example.net', 'example.net', 1, 0);
            {(isOld ? "" : $"ALTER TABLE mailbox ADD enableimaptls {On}, ADD enablepop3tls {On}, ADD enablesievetls {On};")}
            {(isOld ? "" : "UPDATE mailbox SET enableimaptls = 0 WHERE username = 'rowless@example.org'")}
            """);
        await HoldsAsync(directory);
        await WriteAsync(
            directory, ("public@example.org", "everybody"), ("team@example.org", "everybody"), ("allowed@example.org", ""),
            ("domain@example.org", "alice@example.org bob@example.org carol@other.example"), ("members@example.org", "bob@example.org"),
            ("subdomain@example.org", "alice@example.org bob@example.org carol@other.example dave@sub.example.org"),
            ("moderated@example.org", "dave@sub.example.org"), ("both@example.org", "alice@example.org bob@example.org"),
            ("members+x@other.example", "bob@example.org"));
        await SendAsAsync(directory, ("team@example.org", ""), ("robert@example.org", "bob"), ("bob@other.example", "bob"));
        await LeadAsync(directory, ("list@example.net", "NoSuchUser"));
        await LeadAsync(directory, ("rowless@example.org", "rowless"), ("rowless@other.example", "rowless"), ("a@former.example", "NotOurDomain"));
        Assert.Equal(isOld, await directory.OutcomeAsync("rowless@example.org", "secret", "imap") == AuthenticationOutcome.Authenticated);
    }

    [Fact]
    public async Task IspConfig()
    {
        await using var directory = await OpenAsync("ispconfig", $"""
            CREATE TABLE mail_domain (domain {Text}, active {No}) CHARACTER SET utf8mb3;
            CREATE TABLE mail_user (email {Text}, login {Text}, password {Text}, postfix {No}, disablesmtp {No}, cc TEXT, quota BIGINT NOT NULL DEFAULT 0,
              forward_in_lda {No}, disableimap {No}, disablepop3 {No}, disablesieve {No}, disabledeliver {No}) CHARACTER SET utf8mb3;
            CREATE TABLE mail_forwarding (source {Text}, destination TEXT, type ENUM('alias', 'aliasdomain', 'forward', 'catchall') NOT NULL, active {No})
              CHARACTER SET utf8mb3;
            INSERT INTO mail_domain VALUES ('example.org', 'y'), ('example.net', 'y'), ('other.example', 'y'), ('closed.example', 'n');
            INSERT INTO mail_user (email, login, password, postfix, disablesmtp, cc) VALUES ('alice@example.org', 'al@example.org', '{Crypt}', 'y', 'n', ''),
              ('bob@example.org', 'bob@example.org', '{Crypt}', 'y', 'y', NULL), ('off@closed.example', 'off@example.org', '{Crypt}', 'n', 'n', ''),
              ('boss@example.org', 'boss@example.org', '{Crypt}', 'y', 'n', 'bob@example.org');
            INSERT INTO mail_forwarding VALUES ('team@example.org', 'alice@example.org, bob@example.org', 'forward', 'y'),
              ('@example.net', 'alice@example.org', 'catchall', 'y'), ('@other.example', '@example.org', 'aliasdomain', 'y'),
              ('@both.example', '@example.org', 'aliasdomain', 'y'), ('@both.example', 'alice@example.org', 'catchall', 'y'),
              ('info@other.example', 'bob@example.org', 'alias', 'y');
            ALTER TABLE mail_forwarding ADD allow_send_as {No};
            UPDATE mail_forwarding SET allow_send_as = 'y' WHERE type = 'alias';
            INSERT INTO mail_user (email, postfix) VALUES ('quiet@example.net', 'n');
            CREATE TABLE mail_access (source {Text}, access {Text}, type SET('recipient', 'sender', 'client'), active {No}) CHARACTER SET utf8mb3;
            INSERT INTO mail_access VALUES ('burnt@example.net', 'REJECT', 'recipient', 'y'), ('boss@example.org', 'REJECT', 'recipient', 'y'),
              ('alice@example.org', 'REJECT', 'sender', 'y');
            """);
        await LeadAsync(directory, ("quiet@example.net", "NoSuchUser"), ("burnt@example.net", "NoSuchUser"));
        await WriteAsync(directory, ("boss@example.org", string.Join(' ', Senders)), ("alice@example.org", "everybody"));
        await SendAsAsync(directory, ("team@example.org", ""), ("info@other.example", "bob"), ("boss@example.org", "boss"), ("bob@other.example", "bob"));
        await HoldsAsync(directory);
        Assert.Equal("alice@example.org", (await directory.LogInAsync("al@example.org", "secret")).User?.Name);
        await LeadAsync(directory, ("boss@example.org", "bob boss"), ("bob@both.example", "alice"), ("info@other.example", "bob"));
        Assert.Equal(AuthenticationOutcome.NoSuchUser, await directory.OutcomeAsync("a\U0001F600@example.org", "secret"));
    }

    private static async Task HoldsAsync(SqlUserDirectory directory, bool limitsSending = true)
    {
        Assert.Null(directory.Unreadiness);
        var listing = await directory.ListUsersAsync(TestContext.Current.CancellationToken);
        Assert.Null(listing.Problem);
        Assert.Superset(new HashSet<string> { "alice", "bob", "off" }, listing.Names!.Select(name => name.Split('@')[0]).ToHashSet());
        Assert.DoesNotContain("team@example.org", listing.Names!);
        foreach (var protocol in new[] { "imap", "pop3", "submission", "sieve", "http" })
        {
            Assert.Equal(AuthenticationOutcome.Authenticated, await directory.OutcomeAsync("Alice@example.org", "secret", protocol));
            var expected = protocol == "submission" && limitsSending ? AuthenticationOutcome.WrongPassword : AuthenticationOutcome.Authenticated;
            Assert.Equal(expected, await directory.OutcomeAsync("bob@example.org", "secret", protocol));
        }

        Assert.Equal(AuthenticationOutcome.WrongPassword, await directory.OutcomeAsync("alice@example.org", "wrong"));
        Assert.Equal(AuthenticationOutcome.Disabled, await directory.OutcomeAsync("off@example.org", "secret"));
        Assert.Equal(AuthenticationOutcome.NoSuchUser, await directory.OutcomeAsync("team@example.org", "secret"));
        (string, string)[] addresses =
        [
            ("alice@example.org", "alice"), ("bob+shop@example.org", "bob"), ("team@example.org", "alice bob"), ("anybody@example.net", "alice"),
            ("bob@other.example", "bob"), ("nobody@other.example", "NoSuchUser"), ("nobody@example.org", "NoSuchUser"), ("off@example.org", "NoSuchUser"),
            ("a@backup.example", "NotOurDomain"), ("a@closed.example", "NotOurDomain"),
        ];
        await LeadAsync(directory, addresses);
    }

    private static async Task LeadAsync(SqlUserDirectory directory, params (string Address, string Recipients)[] addresses)
    {
        foreach (var (address, expected) in addresses)
        {
            Assert.Equal((address, expected), (address, await RecipientsAsync(directory, address)));
        }
    }

    private static async Task WriteAsync(SqlUserDirectory directory, params (string Address, string Senders)[] addresses)
    {
        foreach (var (address, expected) in addresses)
        {
            var found = await directory.LookUpAsync(address, CancellationToken.None);
            var senders = found.TakesMailFrom(null) ? "everybody" : string.Join(' ', Senders.Where(found.TakesMailFrom));
            Assert.Equal((address, LookupOutcome.Found, expected), (address, found.Outcome, senders));
        }
    }

    private static async Task SendAsAsync(SqlUserDirectory directory, params (string Address, string Owners)[] addresses)
    {
        foreach (var (address, expected) in addresses)
        {
            var found = await directory.LookUpAsync(address, CancellationToken.None);
            var owners = found.Users.Select(user => user.Name).Except(found.OnlyReceivers).Select(name => name.Split('@')[0]);
            Assert.Equal((address, LookupOutcome.Found, expected), (address, found.Outcome, string.Join(' ', owners.Order())));
        }
    }

    private static async Task<string> RecipientsAsync(SqlUserDirectory directory, string address)
    {
        var found = await directory.LookUpAsync(address, CancellationToken.None);
        return found.Outcome == LookupOutcome.Found
            ? string.Join(' ', found.Users.Select(user => user.Name.Split('@')[0]).Concat(found.Elsewhere).Order())
            : found.Outcome.ToString();
    }

    private async Task<SqlUserDirectory> OpenAsync(string schema, string script) => await MariaDbServer.OpenAsync(await server.CreateAsync(script, schema));
}
