using System.Diagnostics;
using System.Globalization;
using System.Text.RegularExpressions;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Http;

/// <summary>Debian's Roundcube as a client of the proxy, configured as docs/http.md says.</summary>
[Collection(nameof(ClientsCollection))]
[Trait(Tier.Name, Tier.Servers)]
public sealed partial class RoundcubeTests(DevClusterFixture cluster) : IDisposable
{
    private const string Root = "/var/lib/roundcube/public_html";
    private const string Settings = "/etc/roundcube/defaults.inc.php";

    private readonly TempDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_user_signs_in_sends_mail_and_reads_it()
    {
        ForeignProgram.Require("php", Settings);
        await using var roundcube = await RoundcubeProcess.StartAsync(await ConfigureAsync());
        using var client = new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{roundcube.Port}") };
        var user = cluster.TakeUser();
        var login = await client.GetStringAsync(new Uri("/?_task=login", UriKind.Relative));
        var inbox = await PostAsync(
            client, "/?_task=login", ("_token", Token().Match(login).Groups[1].Value), ("_task", "login"), ("_action", "login"), ("_timezone", "UTC"),
            ("_user", user), ("_pass", "secret"));
        Assert.Contains("\"task\":\"mail\"", inbox, StringComparison.Ordinal);

        var compose = await client.GetStringAsync(new Uri("/?_task=mail&_action=compose", UriKind.Relative));
        var id = ComposeId().Match(compose).Groups[1].Value;
        var sent = await PostAsync(
            client, $"/?_task=mail&_action=send&_id={id}", ("_token", RequestToken().Match(compose).Groups[1].Value), ("_id", id),
            ("_from", Identity().Match(compose).Groups[1].Value), ("_to", user), ("_subject", "from the web"), ("_message", "hello"), ("_framed", "1"));
        Assert.Contains("sent_successfully", sent, StringComparison.Ordinal);

        using var list = new HttpRequestMessage(HttpMethod.Get, "/?_task=mail&_action=list&_mbox=INBOX&_remote=1");
        list.Headers.Add("X-Roundcube-Request", RequestToken().Match(compose).Groups[1].Value);
        using var answer = await client.SendAsync(list);
        Assert.Contains("from the web", await answer.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    [GeneratedRegex("name=\"_token\" value=\"(\\w+)\"")]
    private static partial Regex Token();

    [GeneratedRegex("\"request_token\":\"(\\w+)\"")]
    private static partial Regex RequestToken();

    [GeneratedRegex("\"compose_id\":\"(\\w+)\"")]
    private static partial Regex ComposeId();

    [GeneratedRegex("<option value=\"(\\d+)\"[^>]*>[^<]*@")]
    private static partial Regex Identity();

    private static async Task<string> PostAsync(HttpClient client, string address, params (string Name, string Value)[] fields)
    {
        using var form = new FormUrlEncodedContent(fields.Select(field => KeyValuePair.Create(field.Name, field.Value)));
        using var answer = await client.PostAsync(new Uri(address, UriKind.Relative), form);
        var text = await answer.Content.ReadAsStringAsync();
        Assert.True(answer.IsSuccessStatusCode, text);
        return text;
    }

    // Returns the folder with the configuration.
    private async Task<string> ConfigureAsync()
    {
        File.Copy(Settings, _folder.File("defaults.inc.php"));
        File.Copy("/etc/roundcube/mimetypes.php", _folder.File("mimetypes.php"));
        var page = Assert.Single(PageBlock.Read("http.md", "Roundcube")).Text
            .Replace("mail.example.org:993", "localhost:" + cluster.PortText(993), StringComparison.Ordinal)
            .Replace("mail.example.org:465", "localhost:" + cluster.PortText(465), StringComparison.Ordinal);
        await File.WriteAllTextAsync(_folder.File("config.inc.php"), $"""
            <?php
            {page}
            $config['imap_conn_options'] = $config['smtp_conn_options'] = ['ssl' => ['cafile' => '{cluster.Authority}']];
            $config['db_dsnw'] = 'sqlite:///{_folder.File("roundcube.db")}?mode=0640';
            $config['des_key'] = '{Guid.NewGuid().ToString("N")[..24]}';
            $config['temp_dir'] = $config['log_dir'] = '{_folder.Path}';
            $config['plugins'] = [];

            """);
        return _folder.Path;
    }

    private sealed class RoundcubeProcess : WatchedProcess
    {
        private RoundcubeProcess(ProcessStartInfo start, int port)
            : base(start) => Port = port;

        public int Port { get; }

        public static async Task<RoundcubeProcess> StartAsync(string configuration)
        {
            var port = HeldPort.Take();
            var start = new ProcessStartInfo("php", ["-S", string.Create(CultureInfo.InvariantCulture, $"127.0.0.1:{port}"), "-t", Root]);
            start.Environment["ROUNDCUBE_CONFIG_DIR"] = configuration;
            var process = new RoundcubeProcess(start, port);
            await process.SeeAsync("Development Server");
            return process;
        }
    }
}
