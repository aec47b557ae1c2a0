using System.Net;
using System.Net.Sockets;
using System.Text;

namespace MailProxy.Dev.Demo;

/// <summary>
/// The users of <c>mailproxy dev --demo</c>. They log in, stay for a while, get mail and send some. One of them mistypes passwords, one stranger guesses, and
/// one account is stolen. Everything goes to the proxies on loopback.
/// </summary>
public sealed class DemoTraffic : IAsyncDisposable
{
    private static readonly string[] FirstNames = ["ada", "ben", "chloe", "dev", "elif", "finn", "grace", "hugo", "ines", "jon", "kim", "lena", "mei", "noah", "olga"];
    private static readonly string[] LastNames = ["berg", "costa", "diaz", "haas", "ito", "khan", "lund", "novak", "okafor", "rossi"];
    private static readonly string[] Strangers = ["news@paper.example", "billing@shop.example", "no-reply@bank.example", "anna@friends.example"];

    private readonly BackgroundLoop _loop = new();
    private readonly IReadOnlyList<DemoPorts> _proxies;

    public DemoTraffic(IReadOnlyList<DemoPorts> proxies)
    {
        _proxies = proxies;
        Repeat(perSecond: 4, ReadAsync);
        Repeat(perSecond: 2.5, ReceiveAsync);
        Repeat(perSecond: 0.4, () => SubmitAsync(AnyOf(Users), AnyOf(Users)));
        Repeat(perSecond: 0.2, () => TalkAsync(ports => ports.Imap, 200, $"a LOGIN {AnyOf(Users)} 123456"));
        Repeat(perSecond: 0.5, () => SubmitAsync(Users[^1], [.. Enumerable.Range(0, 10).Select(_ => $"buyer{Random.Shared.Next(100_000)}@far.example")]));
    }

    /// <summary>All have the password <c>secret</c>.</summary>
    public static IReadOnlyList<string> Users { get; } = [.. FirstNames.SelectMany(first => LastNames.Select(last => $"{first}.{last}@example.org"))];

    public ValueTask DisposeAsync() => _loop.DisposeAsync();

    private static T AnyOf<T>(IReadOnlyList<T> all) => all[Random.Shared.Next(all.Count)];

    private static string HeaderOf(string from, string to) =>
        $"From: {from}\r\nTo: {to}\r\nSubject: Hello\r\nMessage-ID: <{Guid.NewGuid():N}@{from.Split('@')[1]}>\r\n\r\nHello.\r\n.";

    // The rate swings within a few minutes, so that the charts have something to show.
    private void Repeat(double perSecond, Func<Task> act) => _loop.Run(async () =>
    {
        while (true)
        {
            var swing = 1 + (0.5 * Math.Sin((Environment.TickCount64 / 40_000.0) + perSecond));
            await Task.Delay(TimeSpan.FromSeconds((0.5 + Random.Shared.NextDouble()) / (perSecond * swing)), _loop.Token);
            _loop.Run(act);
        }
    });

    private Task ReadAsync()
    {
        var number = Random.Shared.Next(Users.Count);
        var password = number == 7 ? "last-years" : "secret";
        return Random.Shared.Next(5) == 0
            ? TalkAsync(ports => ports.Pop3, number, $"USER {Users[number]}", $"PASS {password}", "STAT", "QUIT")
            : TalkAsync(ports => ports.Imap, number, $"a LOGIN {Users[number]} {password}", "b SELECT INBOX", "c IDLE");
    }

    private Task ReceiveAsync()
    {
        var (from, to) = (AnyOf(Strangers), Random.Shared.Next(25) == 0 ? "gone@example.org" : AnyOf(Users));
        return TalkAsync(ports => ports.Mx, 210, "EHLO mx.example", $"MAIL FROM:<{from}>", $"RCPT TO:<{to}>", "DATA", HeaderOf(from, to), "QUIT");
    }

    private Task SubmitAsync(string user, params string[] to) => TalkAsync(
        ports => ports.Submission, 220,
        [
            "EHLO laptop.example", $"AUTH PLAIN {Convert.ToBase64String(Encoding.ASCII.GetBytes($"\0{user}\0secret"))}", $"MAIL FROM:<{user}>",
            .. to.Select(address => $"RCPT TO:<{address}>"), "DATA", HeaderOf(user, to[0]), "QUIT",
        ]);

    /// <param name="client">Chooses the client's address. Only Linux has all of 127.0.0.0/8 without being told.</param>
    private async Task TalkAsync(Func<DemoPorts, int> port, int client, params string[] commands)
    {
        try
        {
            using var connection = new TcpClient(new IPEndPoint(OperatingSystem.IsLinux() ? new([127, 0, 2, (byte)(client + 1)]) : IPAddress.Loopback, 0));
            await connection.ConnectAsync(IPAddress.Loopback, port(AnyOf(_proxies)), _loop.Token);
            using var reader = new StreamReader(connection.GetStream());
            await reader.ReadLineAsync(_loop.Token);
            foreach (var command in commands)
            {
                await connection.GetStream().WriteAsync(Encoding.ASCII.GetBytes($"{command}\r\n"), _loop.Token);
                string? answer;
                do
                {
                    answer = await reader.ReadLineAsync(_loop.Token);
                }
                while (answer is ['*', ..] or [>= '2' and <= '5', _, _, '-', ..]);

                if (answer is null or ['-', ..] or [_, ' ', 'N', 'O', ..] || (answer is ['4' or '5', ..] && !command.StartsWith("RCPT", StringComparison.Ordinal)))
                {
                    return;
                }
            }

            await Task.Delay(TimeSpan.FromSeconds(commands[^1] == "c IDLE" ? Random.Shared.Next(10, 180) : 0), _loop.Token);
        }
        catch (Exception exception) when (exception is SocketException or IOException)
        {
            // Somebody has drained a proxy, or ended this session. The next user comes in a moment.
        }
    }
}

public sealed record DemoPorts(int Imap, int Pop3, int Submission, int Mx);
