using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Http;

/// <summary>Debian's Radicale behind the proxy, configured as docs/http.md says.</summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class RadicaleTests : IDisposable
{
    private const string Host = "dav.example.org";

    private const string Event = """
        BEGIN:VCALENDAR
        VERSION:2.0
        PRODID:-//test//EN
        BEGIN:VEVENT
        UID:1
        DTSTAMP:20300101T000000Z
        DTSTART:20300101T100000Z
        SUMMARY:Über Bücher
        END:VEVENT
        END:VCALENDAR

        """;

    private readonly TempDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Each_user_has_calendars_of_their_own_and_events_can_be_moved()
    {
        ForeignProgram.Require("radicale");
        await using var radicale = await RadicaleProcess.StartAsync(_folder);
        await using var proxy = MailProxyProcess.Start("proxy", "--config", await ConfigureAsync(radicale.Port));
        var line = await proxy.SeeAsync(" serves ");
        var port = int.Parse(line[line.IndexOf("http 127.0.0.1:", StringComparison.Ordinal)..].Split(':', ',', ' ')[2], CultureInfo.InvariantCulture);
        using var client = new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{port}") };

        var alice = new User(client, "alice@example.org");
        var own = await alice.SendAsync("PROPFIND", "/", "<propfind xmlns=\"DAV:\"><prop><current-user-principal/></prop></propfind>");
        Assert.Contains("/alice%40example.org/", own, StringComparison.Ordinal);
        await alice.SendAsync("MKCALENDAR", "/alice%40example.org/home/");
        await alice.SendAsync("PUT", "/alice%40example.org/home/a-b.ics", Event, "text/calendar");

        // iOS moves events like this. Radicale compares the destination's host with the host that the client requested.
        await alice.SendAsync("MOVE", "/alice%40example.org/home/a-b.ics", destination: $"http://{Host}/alice@example.org/home/c.ics");
        Assert.Contains("Über Bücher", await alice.SendAsync("GET", "/alice%40example.org/home/c.ics"), StringComparison.Ordinal);

        var bob = new User(client, "bob@example.org");
        Assert.Equal(HttpStatusCode.Forbidden, (await bob.AnswerAsync("GET", "/alice%40example.org/home/c.ics")).StatusCode);
    }

    private async Task<string> ConfigureAsync(int radicale)
    {
        await File.WriteAllTextAsync(_folder.File("proxy.json"), JsonSerializer.Serialize(new Dictionary<string, object>
        {
            ["Node"] = new { Name = "small", HostName = "mail.example.org" },
            ["Listeners"] = new[] { new { Protocol = "imap", Address = "127.0.0.1", Port = 0, Tls = "none" } },
            ["Authentication"] = new { ClearText = "loopback" },
            ["Directory"] = new { Provider = "static", Static = new { Password = "{PLAIN}secret", Domains = new[] { "example.org" } } },
            ["Routing"] = new { Mode = "static", Stores = new[] { new { Id = "store-1", Address = "127.0.0.1", Ports = new { imap = 1, http = radicale }, Tls = "none" } } },
            ["Stores"] = new { Login = "master", MasterUser = "proxy", MasterPasswordFile = _folder.File("master") },
            ["Http"] = new { Listen = "127.0.0.1:0", Hosts = new[] { Host }, Paths = new[] { "/" }, UserHeader = "X-Remote-User" },
        }));
        await File.WriteAllTextAsync(_folder.File("master"), "secret\n");
        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(_folder.File("master"), UnixFileMode.UserRead | UnixFileMode.UserWrite);
        }

        return _folder.File("proxy.json");
    }

    private sealed class User(HttpClient client, string name)
    {
        public async Task<string> SendAsync(string method, string path, string? body = null, string type = "application/xml", string? destination = null)
        {
            using var answer = await AnswerAsync(method, path, body, type, destination);
            var text = await answer.Content.ReadAsStringAsync();
            Assert.True(answer.IsSuccessStatusCode, $"{method} {path}: {(int)answer.StatusCode} {text}");
            return text;
        }

        public async Task<HttpResponseMessage> AnswerAsync(string method, string path, string? body = null, string type = "application/xml", string? destination = null)
        {
            using var request = new HttpRequestMessage(new HttpMethod(method), path);
            request.Headers.Host = Host;
            request.Headers.Authorization = new AuthenticationHeaderValue("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes($"{name}:secret")));
            if (destination is not null)
            {
                request.Headers.Add("Destination", destination);
            }

            request.Content = body is null ? null : new StringContent(body, Encoding.UTF8, type);
            return await client.SendAsync(request);
        }
    }
}
