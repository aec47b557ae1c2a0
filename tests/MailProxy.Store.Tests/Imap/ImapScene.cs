using System.Text.RegularExpressions;
using Xunit;

namespace MailProxy.Store.Tests.Imap;

/// <summary>A server with two sessions of one user. Both have selected INBOX, whose messages are not \Recent.</summary>
internal sealed partial class ImapScene(ImapTestServer server, RawImapClient one, RawImapClient other) : IAsyncDisposable
{
    public ImapTestServer Server => server;

    public RawImapClient One => one;

    public RawImapClient Other => other;

    public static async Task<ImapScene> StartAsync(params IEnumerable<string> messages)
    {
        var server = await ImapTestServer.StartAsync(configure: options => options.MessageLimit = 100_000);
        var scene = new ImapScene(server, await server.LogInAsync(), await server.LogInAsync());
        foreach (var message in messages)
        {
            await scene.Other.AppendAsync(message);
        }

        await scene.Other.OkAsync("SELECT INBOX");
        await scene.One.OkAsync("SELECT INBOX");
        return scene;
    }

    public static IEnumerable<string> Plain(int count) => Enumerable.Range(1, count).Select(number => $"Subject: mail {number}\r\n\r\nbody\r\n");

    /// <summary>Runs a command in the first session. Returns the untagged responses except RECENT, without the leading "*" and joined by "|".</summary>
    public async Task<string> SayAsync(string command) => string.Join('|', (await one.OkAsync(command)).Split("\r\n")[..^2]
        .Where(line => !line.EndsWith(" RECENT", StringComparison.Ordinal)).Select(line => Noise().Replace(line, "")));

    public async Task ExpectAsync(string command, string untagged) => Assert.Equal(untagged, await SayAsync(command));

    public async Task RefuseAsync(string command, string start) =>
        Assert.Contains($" {start}", (await one.CommandAsync(command)).Split("\r\n")[^2], StringComparison.Ordinal);

    public async ValueTask DisposeAsync()
    {
        await one.DisposeAsync();
        await other.DisposeAsync();
        await server.DisposeAsync();
    }

    [GeneratedRegex("^\\* | \\(TAG \"t[0-9]+\"\\)")]
    private static partial Regex Noise();
}
