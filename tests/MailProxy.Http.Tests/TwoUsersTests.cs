using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using Xunit;

namespace MailProxy.Http.Tests;

/// <summary>A balancer may send requests of several users on one connection. No user may get another user's answer.</summary>
public sealed class TwoUsersTests : HttpTierFixture
{
    private const int Requests = 60;

    private static readonly string[] Users = ["alice@example.org", "bob@example.org"];

    private enum Kind
    {
        Get,
        Post,
        Chunked,
        WrongPassword,
        NoPassword,
        Elsewhere,
        StoreRefuses,
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    [InlineData(5)]
    public async Task Each_answer_on_a_shared_connection_belongs_to_the_user_who_asked(int seed)
    {
        var random = new Random(seed);
        using var client = new TcpClient { NoDelay = true };
        await client.ConnectAsync(IPAddress.Loopback, new UriBuilder(User).Port);
        var stream = client.GetStream();
        using var limit = new CancellationTokenSource(Patience);
        var answers = new AnswerReader(stream);
        for (var sent = 0; sent < Requests;)
        {
            // Several requests are pipelined, in one or more packets.
            var batch = Enumerable.Range(sent, random.Next(1, 6))
                .Select(number => (Number: number, User: random.Next(2), Kind: (Kind)random.Next(Enum.GetValues<Kind>().Length))).ToList();
            sent += batch.Count;
            var text = Encoding.ASCII.GetBytes(string.Concat(batch.Select(request => Text(request.Number, request.User, request.Kind))));
            var cut = random.Next(text.Length);
            await stream.WriteAsync(text.AsMemory(0, cut), limit.Token);
            await stream.WriteAsync(text.AsMemory(cut), limit.Token);
            foreach (var (number, user, kind) in batch)
            {
                var (status, body) = await answers.ReadAsync(limit.Token);
                var expected = kind switch
                {
                    Kind.WrongPassword or Kind.NoPassword => 401,
                    Kind.Elsewhere => 404,
                    Kind.StoreRefuses => 503,
                    _ => 200,
                };
                Assert.True(expected == status, $"request {number}, {kind}: {status}");
                if (status == 200)
                {
                    var got = JsonSerializer.Deserialize<TestStore.Answer>(body)!;
                    Assert.Equal(
                        ($"store-{user + 1}", Users[user], $"/v1/{number}", kind == Kind.Get ? "" : $"body {number:000}"),
                        (got.Store, got.Headers["X-MailProxy-User"], got.Path, got.Body));
                }
            }
        }
    }

    // Each request also claims to be the other user.
    private static string Text(int number, int user, Kind kind)
    {
        var path = kind switch { Kind.Elsewhere => "/elsewhere", Kind.StoreRefuses => "/v1/refused", _ => $"/v1/{number}" };
        var password = kind == Kind.WrongPassword ? "wrong" : "secret";
        var login = kind == Kind.NoPassword
            ? "" : $"Authorization: Basic {Convert.ToBase64String(Encoding.UTF8.GetBytes($"{Users[user]}:{password}"))}\r\n";
        var (method, body) = kind switch
        {
            Kind.Get or Kind.NoPassword => ("GET", "\r\n"),
            Kind.Chunked => ("PUT", $"Transfer-Encoding: chunked\r\n\r\n5\r\nbody \r\n3\r\n{number:000}\r\n0\r\n\r\n"),
            _ => ("POST", $"Content-Length: 8\r\n\r\nbody {number:000}"),
        };
        return $"{method} {path} HTTP/1.1\r\nHost: dav.example.org\r\nX-MailProxy-User: {Users[1 - user]}\r\n{login}{body}";
    }

    /// <summary>Reads answers in the order of their requests (RFC 9112, sections 6 and 7.1).</summary>
    private sealed class AnswerReader(NetworkStream stream)
    {
        private readonly byte[] _octet = new byte[1];

        public async Task<(int Status, string Body)> ReadAsync(CancellationToken cancellationToken)
        {
            var status = int.Parse((await LineAsync(cancellationToken)).Split(' ')[1], CultureInfo.InvariantCulture);
            var headers = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase);
            while (await LineAsync(cancellationToken) is { Length: > 0 } line)
            {
                headers[line.Split(':')[0]] = line[(line.IndexOf(':', StringComparison.Ordinal) + 1)..].Trim();
            }

            if (headers.TryGetValue("Content-Length", out var length))
            {
                return (status, await OctetsAsync(int.Parse(length, CultureInfo.InvariantCulture), cancellationToken));
            }

            var body = "";
            while (int.Parse(await LineAsync(cancellationToken), NumberStyles.HexNumber, CultureInfo.InvariantCulture) is > 0 and var chunk)
            {
                body += await OctetsAsync(chunk, cancellationToken);
                await LineAsync(cancellationToken);
            }

            await LineAsync(cancellationToken);
            return (status, body);
        }

        private async Task<string> LineAsync(CancellationToken cancellationToken)
        {
            var line = new StringBuilder();
            while (!line.ToString().EndsWith("\r\n", StringComparison.Ordinal))
            {
                await stream.ReadExactlyAsync(_octet, cancellationToken);
                line.Append((char)_octet[0]);
            }

            return line.ToString(0, line.Length - 2);
        }

        private async Task<string> OctetsAsync(int count, CancellationToken cancellationToken)
        {
            var octets = new byte[count];
            await stream.ReadExactlyAsync(octets, cancellationToken);
            return Encoding.UTF8.GetString(octets);
        }
    }
}
