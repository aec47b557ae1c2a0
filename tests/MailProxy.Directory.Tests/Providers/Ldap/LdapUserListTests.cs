using MailProxy.Directory.Providers.Ldap;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.Directory.Tests.Providers.Ldap;

public sealed class LdapUserListTests
{
    [Theory]
    [InlineData("(mail={user})", "(mail=*)")]
    [InlineData("(&(objectClass=user)(|(uid={local})(mail={local}@{domain})))", "(&(objectClass=user)(|(uid=*)(mail=*)))")]
    [InlineData("(&(proxyAddresses=smtp:{user})(!(locked=TRUE)))", "(&(proxyAddresses=*)(!(locked=TRUE)))")]
    [InlineData("(uid:caseExactMatch:={local})", "(uid=*)")]
    public void The_filter_of_logins_is_widened_to_all_users(string filter, string all)
    {
        Assert.True(FilterTemplate.TryParse(filter, out var template, out _));

        Assert.Equal(all, template.ForAll());
    }

    [Fact]
    public void A_filter_for_the_list_takes_no_placeholder()
    {
        var options = new LdapDirectoryOptions { Servers = ["ldap://127.0.0.1"], Base = "dc=example", Domains = ["example.org"], ListFilter = "(mail={user})" };

        Assert.Contains(options.Validate("Ldap"), error => error.Contains("takes no placeholder", StringComparison.Ordinal));
    }

    [Fact]
    [Trait(Tier.Name, Tier.Servers)]
    public async Task Every_page_is_read_and_a_list_that_is_cut_off_or_empty_is_none()
    {
        string[] names = [.. Enumerable.Range(0, SlapdServer.PagedLimit + 1).Select(number => $"{(number < 1_100 ? "a" : "b")}{number}")];
        await using var server = SlapdServer.Create(Ldif.With([.. names.Select(name => Ldif.User(name)), Ldif.Group("ateam", "ateam@example.org", "x")]));
        await server.StartAsync();

        Assert.Equal(names[..1_100].Select(name => $"{name}@example.org").Order(), (await ListAsync(server, "(mail=a*)")).Names!.Order());
        Assert.Contains("size limit", (await ListAsync(server, "")).Problem, StringComparison.Ordinal);
        Assert.Contains("shows no user", (await ListAsync(server, "(mail=c*)")).Problem, StringComparison.Ordinal);
    }

    private static async Task<UserListing> ListAsync(SlapdServer server, string filter)
    {
        var options = Directories.Options(server);
        options.ListFilter = filter;
        await using var directory = await Directories.StartAsync(options);
        return await directory.ListUsersAsync(TestContext.Current.CancellationToken);
    }
}
