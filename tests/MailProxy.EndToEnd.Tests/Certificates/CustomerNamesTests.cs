using System.Text;
using MailProxy.Certificates.Acme.Customers;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Certificates;

public sealed class CustomerNamesTests
{
    [Fact]
    public void Each_line_and_each_domain_gets_a_certificate_and_no_name_gets_two()
    {
        var names = new CustomerNames(
            ["mail.example.org", "*.example.com"], ["# Customers", " Post.A.example., mail.a.example # both", "", "mail.b\u00fccher.example"],
            ["mail.{domain}", "imap.{domain}"], ["a.example", "example.org", "example.com", "no domain"]);

        Assert.Empty(names.Skipped.All);
        Assert.Equal(
            ["post.a.example mail.a.example", "mail.xn--bcher-kva.example", "imap.a.example", "imap.example.org"],
            names.ByCustomer.Values.Select(one => string.Join(' ', one)));
    }

    [Theory]
    [InlineData("*.a.example")]
    [InlineData("https://mail.a.example")]
    [InlineData("192.0.2.1")]
    [InlineData("localhost")]
    [InlineData("a..example")]
    public void A_bad_line_is_named_and_the_others_count(string line)
    {
        var names = new CustomerNames([], [line, "mail.b.example"], [], []);

        Assert.Equal($"line 1 is skipped: '{line}' is not a host name", names.Skipped.Summary);
        Assert.Equal(["mail.b.example"], names.ByCustomer.Keys);
    }

    [Fact]
    public async Task Check_names_each_bad_line_and_a_missing_list_stops_nothing()
    {
        using var folder = new TempDirectory();
        var file = await SmallProxy.ConfigureAsync(folder, "auto", 1);
        await File.WriteAllTextAsync(folder.File("acme.key"), new string('k', 32));
        File.SetUnixFileMode(folder.File("acme.key"), UnixFileMode.UserRead);
        async Task<string> CheckAsync(string blocked)
        {
            string[] settings =
            [
                "Acme:Server=https://127.0.0.1:1/", "Acme:AcceptTerms=true", "Acme:KeyFile=acme.key", "Acme:Folder=acme", "Acme:CustomerFile=customers",
                $"Limits:BlockedNetworksFile={blocked}",
            ];
            var result = await InProcess.RunAsync(["check", "--config", file, .. settings.SelectMany(setting => new[] { "--set", setting })]);
            Assert.True(result.Exit == 0, result.Output);
            return result.Output;
        }

        Assert.Matches("(?s)BlockedNetworksFile: Could not find.*CustomerFile: Could not find", await CheckAsync("typo/blocked"));

        await File.WriteAllTextAsync(folder.File("customers"), "*.a.example\nmail.b.example\nmail.b\u00fccher.example\n", Encoding.Latin1);
        await File.WriteAllTextAsync(folder.File("blocked"), "one\ntwo\n");
        Assert.Matches("(?s)line 1 .*'one'.*line 2 .*'two'.*line 1 .*not a host name.*line 3 .*not in UTF-8", await CheckAsync("blocked"));
    }

    [Fact]
    public void No_text_becomes_a_name_that_could_break_a_key_or_a_url()
    {
        var random = new Random(1);
        string[] pieces = ["a", "B", ".", ".example", "-", "/", "?", "%", "_", "\u00fc", "\u3002", "\uff0f", "\u001b", "*", "1", " ", "xn--", new('x', 62)];
        string Text() => string.Concat(random.GetItems(pieces, random.Next(1, 6)));
        var all = Enumerable.Range(0, 20_000).Select(_ => new CustomerNames([], [Text()], ["mail.{domain}"], [Text()]))
            .SelectMany(names => names.ByCustomer.SelectMany(customer => customer.Value.Append(customer.Key))).ToList();

        Assert.NotEmpty(all);
        Assert.All(all, name => Assert.Matches("^[a-z0-9-]{1,63}(\\.[a-z0-9-]{1,63})+$", name));
    }
}
