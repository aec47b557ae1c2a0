using System.Net;
using System.Text;
using System.Xml.Linq;
using MailProxy.Http.Autoconfig;
using Xunit;

namespace MailProxy.Http.Tests;

/// <summary>Mail programs ask for the settings of an account, without a password.</summary>
public sealed class AutoconfigTests : HttpTierFixture
{
    private const string Question = """
        <Autodiscover xmlns="http://schemas.microsoft.com/exchange/autodiscover/outlook/requestschema/2006">
          <Request>
            <EMailAddress>alice@example.org</EMailAddress>
            <AcceptableResponseSchema>http://schemas.microsoft.com/exchange/autodiscover/outlook/responseschema/2006a</AcceptableResponseSchema>
          </Request>
        </Autodiscover>
        """;

    protected override HttpOptions Options { get; } = new()
    {
        Listen = "127.0.0.1:0",
        Admin = "127.0.0.1:0",
        Hosts = ["dav.example.org"],
        Autoconfig = new() { Host = "mail.example.org", Name = "Post & Söhne", Submission = 465 },
    };

    protected override IReadOnlyList<OfferedService> Mail => [new(OfferedProtocol.Imap, 143, false), new(OfferedProtocol.Imap, 993, true)];

    [Theory]
    [InlineData("/mail/config-v1.1.xml?emailaddress=alice%40example.org")]
    [InlineData("/.well-known/autoconfig/mail/config-v1.1.xml?emailaddress=alice%40Example.org")]
    public async Task Thunderbird_gets_the_listeners_and_the_configured_ports(string path)
    {
        var document = XDocument.Parse(await Client.GetStringAsync(new Uri(User, path)));
        var provider = document.Root!.Element("emailProvider")!;
        Assert.Equal(("example.org", "Post & Söhne"), (provider.Element("domain")!.Value, provider.Element("displayName")!.Value));
        Assert.Equal(
            ["imap mail.example.org 993 SSL password-cleartext %EMAILADDRESS%", "smtp mail.example.org 465 SSL password-cleartext %EMAILADDRESS%"],
            provider.Elements().Where(element => element.Attribute("type") is not null)
                .Select(server => $"{server.Attribute("type")!.Value} {string.Join(' ', server.Elements().Select(element => element.Value))}"));
    }

    [Theory]
    [InlineData("/autodiscover/autodiscover.xml")]
    [InlineData("/Autodiscover/Autodiscover.xml")]
    public async Task Outlook_gets_the_same(string path)
    {
        var answer = await AskOutlookAsync(Question, path);
        Assert.Equal(
            ["IMAP mail.example.org 993 off alice@example.org off on SSL on", "SMTP mail.example.org 465 off alice@example.org off on SSL on"],
            answer.Descendants().Where(element => element.Name.LocalName == "Protocol")
                .Select(protocol => string.Join(' ', protocol.Elements().Select(element => element.Value))));
    }

    [Theory]
    [InlineData("not XML", "600")]
    [InlineData("<a><EMailAddress>nobody</EMailAddress></a>", "600")]
    [InlineData("<!DOCTYPE a [<!ENTITY b SYSTEM 'file:///etc/passwd'>]><a><EMailAddress>&b;@example.org</EMailAddress></a>", "600")]
    [InlineData("<a><EMailAddress>a@example.org</EMailAddress><AcceptableResponseSchema>mobilesync</AcceptableResponseSchema></a>", "601")]
    public async Task Outlooks_bad_questions_get_its_error_codes(string question, string code) =>
        Assert.Equal(code, (await AskOutlookAsync(question)).Descendants().Single(element => element.Name.LocalName == "ErrorCode").Value);

    [Theory]
    [InlineData(15, false)]
    [InlineData(16, true)]
    [InlineData(9_000, true)]
    public async Task A_question_that_is_nested_too_deeply_is_refused(int levels, bool isRefused)
    {
        var (begin, end) = (string.Concat(Enumerable.Repeat("<a>", levels)), string.Concat(Enumerable.Repeat("</a>", levels)));
        var answer = await AskOutlookAsync($"{begin}<EMailAddress>alice@example.org</EMailAddress>{end}");
        Assert.Equal(isRefused, answer.Descendants().Any(element => element.Name.LocalName == "ErrorCode"));
    }

    [Theory]
    [InlineData("<n#/>", "")]
    [InlineData("", " a#=''")]
    [InlineData("", " xmlns:p#='#'")]
    [InlineData("<EMailAddress>x<!---->x<![CDATA[#]]></EMailAddress>", "")]
    public void A_wide_question_costs_memory_in_proportion_to_its_size(string child, string attribute)
    {
        var times = 55_000 / (child.Length + attribute.Length + 6);
        var text = Encoding.UTF8.GetBytes($"<a{Many(attribute)}><EMailAddress>alice@example.org</EMailAddress>{Many(child)}</a>");
        using var body = new MemoryStream(text);
        var before = GC.GetAllocatedBytesForCurrentThread();

        Assert.Equal("alice@example.org", AutodiscoverQuestion.Read(body)?.Address);

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 50 * text.Length);

        string Many(string piece) => string.Concat(Enumerable.Range(0, times).Select(number => piece.Replace("#", $"{number}", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task A_question_that_is_too_long_is_refused()
    {
        using var body = new StringContent(new string(' ', 100_000) + Question);
        using var answer = await Client.PostAsync(new Uri(User, "/autodiscover/autodiscover.xml"), body);
        Assert.Equal(HttpStatusCode.RequestEntityTooLarge, answer.StatusCode);
    }

    [Fact]
    public async Task Apples_devices_get_a_profile()
    {
        using var answer = await Client.GetAsync(new Uri(User, "/mail.mobileconfig?emailaddress=a%3Cb%26c@example.org"));
        Assert.Equal("application/x-apple-aspen-config", answer.Content.Headers.ContentType!.MediaType);
        var text = await answer.Content.ReadAsStringAsync();
        Assert.StartsWith("<?xml version=\"1.0\" encoding=\"utf-8\"?>", text, StringComparison.Ordinal);
        var account = XDocument.Parse(text).Descendants("array").Single().Element("dict")!.Elements().Chunk(2)
            .ToDictionary(pair => pair[0].Value, pair => pair[1].Value.Length > 0 ? pair[1].Value : pair[1].Name.LocalName);
        Assert.Equal(
            ("a<b&c@example.org", "mail.example.org", "993", "true", "EmailTypeIMAP", "465"),
            (account["EmailAddress"], account["IncomingMailServerHostName"], account["IncomingMailServerPortNumber"], account["IncomingMailServerUseSSL"],
                account["EmailAccountType"], account["OutgoingMailServerPortNumber"]));
    }

    [Theory]
    [InlineData("alice@example.org", "info@example.org", false)]
    [InlineData("alice@example.org", "alice@example.net", false)]
    [InlineData("a.b@example.org", "a@b.example.org", false)]
    [InlineData("", "", false)]
    [InlineData("alice@example.org", "Alice@Example.org", true)]
    public async Task A_profile_replaces_only_that_of_the_same_address(string first, string second, bool isSame)
    {
        Assert.Equal(isSame ? 4 : 0, (await IdentifiersAsync(first)).Intersect(await IdentifiersAsync(second)).Count());

        async Task<IEnumerable<string>> IdentifiersAsync(string address) =>
            XDocument.Parse(await Client.GetStringAsync(new Uri(User, "/mail.mobileconfig?emailaddress=" + address))).Descendants("key")
                .Where(key => key.Value is "PayloadIdentifier" or "PayloadUUID").Select(key => key.ElementsAfterSelf().First().Value);
    }

    [Fact]
    public void A_profile_without_submission_has_the_keys_that_Apple_requires()
    {
        var keys = new SettingsDocuments("mail.example.org", "", Mail).Apple("alice@example.org", "example.org").Descendants("key").Select(key => key.Value);
        Assert.Superset(new HashSet<string> { "OutgoingMailServerHostName", "OutgoingMailServerAuthentication" }, keys.ToHashSet());
    }

    [Theory]
    [InlineData("")]
    [InlineData("?emailaddress=a%01b@example.org")]
    [InlineData("?emailaddress=nobody")]
    public async Task Without_a_usable_address_the_device_asks_for_it(string query)
    {
        var profile = XDocument.Parse(await Client.GetStringAsync(new Uri(User, "/mail.mobileconfig" + query)));
        Assert.DoesNotContain(profile.Descendants("key"), key => key.Value is "EmailAddress" or "IncomingMailServerUsername");
    }

    [Theory]
    [InlineData("mail example", 0, "Http:Autoconfig:Host")]
    [InlineData("mail.example.org", 70_000, "Http:Autoconfig:Imap")]
    public void Bad_settings_are_refused(string host, int port, string name)
    {
        var options = new HttpOptions { Listen = "127.0.0.1:0", Autoconfig = new() { Host = host, Imap = port } };
        Assert.StartsWith(name, Assert.Single(options.Validate("Http")), StringComparison.Ordinal);
    }

    private async Task<XDocument> AskOutlookAsync(string question, string path = "/autodiscover/autodiscover.xml")
    {
        using var body = new StringContent(question, Encoding.UTF8, "text/xml");
        using var answer = await Client.PostAsync(new Uri(User, path), body);
        Assert.Equal(HttpStatusCode.OK, answer.StatusCode);
        return XDocument.Parse(await answer.Content.ReadAsStringAsync());
    }
}
