using System.Globalization;
using MailProxy.EndToEnd.Tests.Moves;

namespace MailProxy.EndToEnd.Tests.SameAnswers;

/// <summary>An IMAP session for testing how a server interprets messages. Octets are represented as Latin-1.</summary>
internal sealed class ImapTalk : IDisposable
{
    private readonly PlainClient _client;
    private int _tag;

    private ImapTalk(PlainClient client) => _client = client;

    public static async Task<ImapTalk> LogInAsync(int port, string user, string password)
    {
        var talk = new ImapTalk(await PlainClient.ConnectAsync(port));
        await talk.AskAsync($"LOGIN {user} {password}");
        return talk;
    }

    /// <summary>Stores the messages in a new mailbox and selects it.</summary>
    public async Task FillAsync(string mailbox, IEnumerable<string> messages)
    {
        await AskAsync("CREATE " + mailbox);
        foreach (var message in messages)
        {
            await AskAsync(string.Create(CultureInfo.InvariantCulture, $"APPEND {mailbox} \" 7-Feb-2025 21:52:25 +0000\" {{{message.Length}+}}\r\n{message}"));
        }

        await AskAsync("SELECT " + mailbox);
    }

    /// <summary>Runs a command that must succeed. Returns the responses before the tagged line.</summary>
    public async Task<string> AskAsync(string command)
    {
        var tag = string.Create(CultureInfo.InvariantCulture, $"tag{++_tag} ");
        await _client.SayAsync($"{tag}{command}\r\n");
        var answer = await _client.SeeAsync(tag);
        var end = answer.LastIndexOf(tag, StringComparison.Ordinal);
        return answer[end..].StartsWith(tag + "OK", StringComparison.Ordinal) ? answer[..end] : throw new InvalidOperationException($"{command}: {answer}");
    }

    /// <summary>Fetches an item of one message. Returns it as normalized by <see cref="ImapValues"/>, without the message number.</summary>
    public async Task<string> FetchAsync(int message, string item) =>
        ImapValues.Read((await AskAsync(string.Create(CultureInfo.InvariantCulture, $"FETCH {message} {item}"))).Split('(', 2)[1]);

    /// <summary>The messages that SEARCH finds.</summary>
    public async Task<string> SearchAsync(string keys) => (await AskAsync("SEARCH " + keys)).Replace("* SEARCH", "", StringComparison.Ordinal).Trim();

    public void Dispose() => _client.Dispose();
}
