using System.Globalization;
using MailProxy.Directory.Providers.Ldap;
using MailProxy.Testing;
using Microsoft.Extensions.Logging;
using Xunit;

namespace MailProxy.Directory.Tests.Providers.Ldap;

/// <summary>Groups as Active Directory and other servers store them.</summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class LdapGroupsTests : IAsyncDisposable
{
    private const string Base = "dc=example,dc=org";

    private readonly LdapDouble _server = new();
    private readonly RecordingLogger<LdapUserDirectory> _lines = new();

    public LdapGroupsTests()
    {
        _server.Add($"cn=alice,{Base}", ("objectClass", ["user"]), ("mail", ["alice@example.org"]));
        _server.Add($"cn=bob,{Base}", ("objectClass", ["user"]), ("mail", ["bob@example.org"]));
        _server.Add($"cn=contact,{Base}", ("objectClass", ["contact"]), ("mail", ["partner@example.org"]), ("targetAddress", ["SMTP:Some.One@Example.NET"]));
        _server.Add($"cn=plain,{Base}", ("mail", ["other@example.net"]));
    }

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    [Theory]
    [InlineData(1500)]
    [InlineData(1501)]
    [InlineData(3001)]
    public async Task All_members_of_a_large_group_are_read(int count)
    {
        for (var number = 0; number < count; number++)
        {
            _server.Add(
                string.Create(CultureInfo.InvariantCulture, $"cn=u{number},{Base}"),
                ("mail", [string.Create(CultureInfo.InvariantCulture, $"u{number}@example.org")]));
        }

        Group("all", [.. Enumerable.Range(0, count).Select(number => string.Create(CultureInfo.InvariantCulture, $"cn=u{number},{Base}"))]);
        await using var directory = await StartAsync();
        Assert.Equal(count, (await LookUpAsync(directory, "all")).Users.Count);
    }

    [Theory]
    [InlineData("cn=u{0},dc=example,dc=org", 1)]
    [InlineData("u{0}@example.org", 1)]
    [InlineData("u{0}+detail@example.org", 2)]
    [InlineData("someone@d{0}.example.net", 1)]
    public async Task A_group_of_the_largest_size_takes_one_round_trip_for_each_64_searches(string member, int searchesForEach)
    {
        const int Count = 640;
        AddUsersAndGroup(Count, member);
        await using var directory = await StartAsync(options => (options.Members, options.DomainFilter) = (Count, "(dc={domain})"));

        // After the search for the group, the server answers only when it has 64 searches.
        var searches = -1;
        _server.Searched = _ => ++searches % 64 == 0;
        var all = await LookUpAsync(directory, "all");

        Assert.Equal((Count, Count * searchesForEach), (all.Users.Count + all.Elsewhere.Count, searches));
    }

    [Fact]
    public async Task A_login_does_not_wait_for_a_large_group()
    {
        AddUsersAndGroup(640, "cn=u{0},dc=example,dc=org");
        await using var directory = await StartAsync();
        List<string> bases = [];
        Task<AuthenticationResult>? login = null;
        _server.Searched = below =>
        {
            bases.Add(below);
            login ??= directory.LoginAsync("alice@example.org", "secret");
            return true;
        };

        Assert.Equal(640, (await LookUpAsync(directory, "all")).Users.Count);

        Assert.Equal(AuthenticationOutcome.Authenticated, (await login!).Outcome);
        Assert.Equal(1 + 64, bases.LastIndexOf(Base));
    }

    [Fact]
    public async Task A_group_with_too_many_members_is_a_temporary_fault()
    {
        Group("all", [.. Enumerable.Range(0, 2000).Select(number => string.Create(CultureInfo.InvariantCulture, $"cn=u{number},{Base}"))]);
        await using var directory = await StartAsync(options => options.Members = 1000);
        var result = await LookUpAsync(directory, "all");
        Assert.Equal(LookupOutcome.TemporarilyUnavailable, result.Outcome);
        Assert.Contains("more than 1000", result.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Other_attributes_can_be_returned_in_parts_too()
    {
        _server.Add(
            $"cn=boss,{Base}", ("mail", ["boss@example.org"]),
            ("actsAs", [.. Enumerable.Range(0, 1600).Select(number => string.Create(CultureInfo.InvariantCulture, $"u{number}@example.org")),
                "bob@example.org"]));
        await using var directory = await StartAsync(options => options.MayActAs = "actsAs");
        Assert.Equal(AuthenticationOutcome.Authenticated, (await directory.LoginAsync("boss@example.org", "secret", "bob@example.org")).Outcome);
    }

    [Theory]
    [InlineData("group")]
    [InlineData("groupOfNames")]
    [InlineData("mailProxyGroup")]
    public async Task An_empty_group_is_not_a_user(string kind)
    {
        _server.Add($"cn=empty,{Base}", ("objectClass", ["top", kind]), ("mail", ["empty@example.org"]));
        await using var directory = await StartAsync();
        Assert.Equal(LookupOutcome.NoSuchUser, (await LookUpAsync(directory, "empty")).Outcome);
    }

    [Fact]
    public async Task Members_in_foreign_domains_are_returned_as_addresses()
    {
        Group("team", $"cn=alice,{Base}", $"cn=contact,{Base}", $"cn=plain,{Base}", "third@example.net", "bad\r\naddress@example.net",
            "bad>address@example.net");
        Group("outside", "third@example.net");
        await using var directory = await StartAsync();

        var team = await LookUpAsync(directory, "team");
        var outside = await LookUpAsync(directory, "outside");

        Assert.Equal(["alice@example.org"], team.Users.Select(user => user.Name));
        Assert.Equal(["Some.One@example.net", "other@example.net", "third@example.net"], team.Elsewhere.Order(StringComparer.Ordinal));
        Assert.Equal((LookupOutcome.Found, 0), (outside.Outcome, outside.Users.Count));
        Assert.Equal(["third@example.net"], outside.Elsewhere);
    }

    [Fact]
    public async Task Mail_for_a_contact_goes_to_its_outside_address()
    {
        await using var directory = await StartAsync();
        var partner = await LookUpAsync(directory, "partner");
        Assert.Equal((LookupOutcome.Found, 0), (partner.Outcome, partner.Users.Count));
        Assert.Equal(["Some.One@example.net"], partner.Elsewhere);
    }

    [Fact]
    public async Task A_user_name_can_have_a_foreign_domain()
    {
        _server.Add($"cn=carl,{Base}", ("objectClass", ["user"]), ("mail", ["carl@example.org"]), ("userPrincipalName", ["carl@corp.example"]));
        Group("team", $"cn=carl,{Base}");
        await using var directory = await StartAsync(options => options.Name = "userPrincipalName");
        foreach (var address in new[] { "carl", "team" })
        {
            Assert.Equal("carl@corp.example", Assert.Single((await LookUpAsync(directory, address)).Users).Name);
        }
    }

    [Fact]
    public async Task Members_who_do_not_exist_are_skipped_with_one_warning()
    {
        Group("team", $"cn=alice,{Base}", $"cn=gone,{Base}", "left@example.org", "bob+team@example.org");
        await using var directory = await StartAsync();
        for (var time = 0; time < 3; time++)
        {
            Assert.Equal(["alice@example.org", "bob@example.org"], (await LookUpAsync(directory, "team")).Users.Select(user => user.Name).Order());
        }

        var line = Assert.Single(_lines.Entries, line => line.Level == LogLevel.Warning);
        Assert.Contains("team@example.org", line.Text, StringComparison.Ordinal);
        Assert.Contains("left@example.org", line.Text, StringComparison.Ordinal);
        Assert.Contains("cn=gone", line.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_contact_does_not_make_a_domain_ours()
    {
        _server.Add($"dc=example.org,{Base}", ("dc", ["example.org"]));
        await using var directory = await StartAsync(options => (options.Domains, options.DomainFilter) = ([], "(dc={domain})"));
        Assert.Equal(LookupOutcome.NotOurDomain, (await directory.LookUpAsync("other@example.net", CancellationToken.None)).Outcome);
        Assert.Equal(LookupOutcome.Found, (await LookUpAsync(directory, "alice")).Outcome);
    }

    [Fact]
    public async Task Access_rules_are_read_from_the_configured_attributes()
    {
        _server.Add($"cn=a,{Base}", ("mail", ["a@example.org"]), ("mailProxyAllowNets", ["10.0.0.0/8", "192.0.2.0/24"]), ("mailProxyProtocols", ["imap"]));
        _server.Add($"cn=b,{Base}", ("mail", ["b@example.org"]), ("from", ["10.0.0.0/8"]), ("by", ["imap"]));
        await using var schema = await StartAsync();
        await using var own = await StartAsync(options => (options.AllowNets, options.Protocols) = ("from", "by"));
        Assert.Equal("10.0.0.0/8,192.0.2.0/24", (await schema.LoginAsync("a@example.org", "secret")).User!.Attributes["allow_nets"]);
        Assert.Equal("imap", (await schema.LoginAsync("a@example.org", "secret")).User!.Attributes["protocols"]);
        Assert.Equal("10.0.0.0/8", (await own.LoginAsync("b@example.org", "secret")).User!.Attributes["allow_nets"]);
        Assert.Equal("imap", (await own.LoginAsync("b@example.org", "secret")).User!.Attributes["protocols"]);
    }

    private void AddUsersAndGroup(int count, string member)
    {
        var numbers = Enumerable.Range(0, count).Select(number => number.ToString(CultureInfo.InvariantCulture)).ToList();
        numbers.ForEach(number => _server.Add($"cn=u{number},{Base}", ("mail", [$"u{number}@example.org"])));
        Group("all", [.. numbers.Select(number => member.Replace("{0}", number, StringComparison.Ordinal))]);
    }

    private void Group(string name, params string[] members) =>
        _server.Add($"cn={name},{Base}", ("objectClass", ["group"]), ("mail", [$"{name}@example.org"]), ("member", members));

    private Task<LdapUserDirectory> StartAsync(Action<LdapDirectoryOptions>? change = null) => Doubles.StartAsync(
        _server,
        options =>
        {
            options.Member = "member";
            (options.Budget, options.Timeout) = (TimeSpan.FromMinutes(1), TimeSpan.FromSeconds(30));
            change?.Invoke(options);
        },
        _lines);

    private static async Task<LookupResult> LookUpAsync(LdapUserDirectory directory, string name) =>
        await directory.LookUpAsync($"{name}@example.org", CancellationToken.None);
}
