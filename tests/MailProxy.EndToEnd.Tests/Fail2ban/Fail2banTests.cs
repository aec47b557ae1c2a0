using System.Globalization;
using System.Net.Sockets;
using System.Text.Json;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Fail2ban;

/// <summary>
/// A password guesser and the users of an office log in at a real proxy. Debian's fail2ban reads the proxy's log, and the test checks whom it bans.
/// </summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class Fail2banTests : IDisposable
{
    private const int OfficeUsers = 300;
    private const string Forged = "x WRN Passwords are guessed from 203.0.113.5: too many wrong ones";

    private readonly TempDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("console")]
    [InlineData("json")]
    public async Task The_guesser_is_banned_and_the_office_is_not(string format)
    {
        ForeignProgram.Require("fail2ban-server");
        await using var proxy = MailProxyProcess.Start("proxy", "--config", await ConfigureAsync(format));
        var line = await proxy.SeeAsync(" serves ");
        var port = int.Parse(line[line.IndexOf("127.0.0.1:", StringComparison.Ordinal)..].Split(' ', ',', '\\')[0].Split(':')[1], CultureInfo.InvariantCulture);

        // Simulate a Monday morning. A tenth of the phones try an old password first, and then some people mistype theirs.
        await Task.WhenAll(Enumerable.Range(0, OfficeUsers).Select(user => TryAsync(
            port, "192.0.2.1",
            [.. new[] { user % 10 == 0 ? "old" : "right", user % 50 == 7 ? "rihgt" : "right", "right" }.Select(
                password => ($"user{user}@example.org", password))])));
        await Task.WhenAll(Enumerable.Range(0, 40).Select(connection => TryAsync(
            port, "198.51.100.7", [.. Enumerable.Range(0, 4).Select(number => ($"somebody{connection}-{number}", "123456")), (Forged, "123456")])));
        var guessed = await proxy.SeeAsync("Passwords are guessed from");
        proxy.Interrupt();
        await proxy.ExitAsync();

        // Append a line with a new IP address. Once fail2ban bans that address, it has read the whole log. The test kills fail2ban, because it sometimes hangs
        // when it is asked to stop.
        var last = guessed.Replace("198.51.100.7", "198.51.100.99", StringComparison.Ordinal);
        await File.WriteAllTextAsync(_folder.File("log"), $"{proxy.Output}\n{last}\n", TestContext.Current.CancellationToken);
        var blocked = _folder.File("blocked-networks");
        await File.WriteAllTextAsync(blocked, "203.0.113.0/24 # by hand");
        await using var fail2ban = await Fail2banServer.StartAsync(_folder, _folder.File("log"));
        await fail2ban.SeeAsync("[mailproxy] Ban 198.51.100.7");
        await fail2ban.SeeAsync("[mailproxy] Ban 198.51.100.99");
        Assert.Equal(2, fail2ban.CountOf("] Ban "));
        string[] lines = ["203.0.113.0/24 # by hand", "198.51.100.7 # fail2ban mailproxy", "198.51.100.99 # fail2ban mailproxy"];
        await Eventually.TrueAsync(() => File.ReadAllLines(blocked).SequenceEqual(lines), () => File.ReadAllText(blocked) + fail2ban.Output);

        (await ForeignProgram.RunAsync("fail2ban-client", ["-s", _folder.File("fail2ban/socket"), "unban", "198.51.100.7"])).Expect(0);
        await Eventually.TrueAsync(() => File.ReadAllLines(blocked).SequenceEqual([lines[0], lines[2]]), () => File.ReadAllText(blocked) + fail2ban.Output);
    }

    // Tries the logins on one connection, with a PROXY header that gives the client's address.
    private static async Task TryAsync(int port, string client, (string User, string Password)[] logins)
    {
        using var socket = new TcpClient();
        await socket.ConnectAsync("127.0.0.1", port);
        using var reader = new StreamReader(socket.GetStream());
        await using var writer = new StreamWriter(socket.GetStream()) { NewLine = "\r\n", AutoFlush = true };
        await writer.WriteLineAsync($"PROXY TCP4 {client} 192.0.2.200 5 143");
        await reader.ReadLineAsync();
        foreach (var (user, password) in logins)
        {
            await writer.WriteLineAsync($"a LOGIN \"{user}\" {password}");
            Assert.StartsWith("a NO", await reader.ReadLineAsync(), StringComparison.Ordinal);
        }
    }

    private async Task<string> ConfigureAsync(string format)
    {
        // There is no store. A login with the right password gets a temporary failure, but still counts as authenticated.
        await File.WriteAllTextAsync(_folder.File("users.json"), JsonSerializer.Serialize(new
        {
            domains = new[] { "example.org" },
            users = Enumerable.Range(0, OfficeUsers).Select(user => new { name = $"user{user}@example.org", password = "{PLAIN}right" }),
        }));
        await File.WriteAllTextAsync(_folder.File("proxy.json"), JsonSerializer.Serialize(new Dictionary<string, object>
        {
            ["Node"] = new { Name = "small", HostName = "mail.example.org" },
            ["Listeners"] = new[] { new { Protocol = "imap", Address = "127.0.0.1", Port = 0, Tls = "none", ProxyHeader = "required",
                TrustedPeers = new[] { "127.0.0.1" } } },
            ["Authentication"] = new { ClearText = "always" },
            ["Limits"] = new { FailureDelay = "00:00:00" },
            ["Directory"] = new { Provider = "file", File = new { Path = "users.json" } },
            ["Routing"] = new { Mode = "static", Stores = new[] { new { Id = "store-1", Address = "127.0.0.1", Ports = new { imap = 1 }, Tls = "none" } } },
            ["Stores"] = new { Login = "password" },
            ["Log"] = new { Level = "information", Format = format },
        }));
        return _folder.File("proxy.json");
    }
}
