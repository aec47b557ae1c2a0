using MailProxy.Moves;
using MailProxy.Moves.ForeignStores.Clients;
using static MailProxy.Fuzz.Tests.Parsers.Properties;

namespace MailProxy.Fuzz.Tests.Parsers;

/// <summary>
/// What a foreign store answers to a move. The input is all that the store sends. A client may throw <see cref="MoveException"/>, and nothing else.
/// </summary>
internal static class ForeignAnswers
{
    private const string Namespaces = "* NAMESPACE ((\"\" \"/\")) NIL ((\"Shared/\" \"/\"))\r\n";
    private const string List = "* LIST (\\HasNoChildren \\Sent) \"/\" {5}\r\nINBOX\r\n* LIST (\\Noselect) \"/\" \"Shared\"\r\n";
    private const string Status = "* STATUS INBOX (MESSAGES 1 UIDVALIDITY 7 UIDNEXT 3 HIGHESTMODSEQ 9)\r\n";
    private const string Date = "INTERNALDATE \"02-Jan-2026 03:04:05 +0000\"";

    public static ParserTarget Target() => new(
        ["Moves.ForeignStores", "Protocols.Imap", "Protocols.Sieve"],
        ["Moves/ForeignStores/Clients/Imap*", "Moves/ForeignStores/Clients/Doveadm", "Moves/ForeignStores/Clients/MaildirSizes"],
        [
            new("IMAP's data", Data, "(UID 7 FLAGS (\\Seen) BODY[] {2}\r\nab X \"a\\\"b\" NIL ((a)(b)) ~{1}\r\nc)"),
            new("IMAP before a copy", (octets, random) => Ask(octets, random, ReadFoldersAsync),
                $"* ID (\"name\" \"Dovecot\")\r\nM OK\r\n{Namespaces}P1 OK\r\n{List}P2 OK\r\nM OK\r\n{Status}M OK\r\nM OK\r\n"
                + "* 1 FETCH (UID 2 RFC822.SIZE 2 BODY[]<0> {2}\r\nab)\r\nM OK\r\n* LSUB () \"/\" INBOX\r\nM OK\r\n* LIST () \"/\" INBOX\r\nM OK\r\n"
                + "* LSUB () \"/\" INBOX\r\nM OK\r\n"),
            new("IMAP's mailbox", (octets, random) => Ask(octets, random, ReadMailboxAsync),
                $"* CAPABILITY IMAP4rev1 CONDSTORE\r\nM OK\r\n{Namespaces}P1 OK\r\n{List}P2 OK\r\nM OK\r\n{Status}P3 OK\r\nP4 OK\r\n"
                + $"* 1 FETCH (UID 2 FLAGS (\\Seen) RFC822.SIZE 2 MODSEQ (9) X-GUID a,S=2,W=2 {Date})\r\nP5 OK\r\nP6 OK\r\n* LSUB () \"/\" INBOX\r\nM OK\r\n"),
            new("IMAP's message", (octets, random) => Ask(octets, random, FetchAsync),
                $"* 1 FETCH (UID 2 {Date} BODY[] {{4}}\r\nab\r\n)\r\nM OK\r\n", $"* 1 FETCH (UID 2 BODY[] \"ab\" {Date})\r\nM OK\r\n"),
            new("POP3", (octets, random) => Ask(octets, random, ReadUidlsAsync), "+OK\r\n1 a\r\n2 b\r\n.\r\n+OK\r\nSubject: a\r\n..b\r\n\r\n.\r\n"),
            new("ManageSieve", (octets, random) => Ask(octets, random, ReadScriptsAsync),
                "\"a\" ACTIVE\r\n{1}\r\nb\r\nOK\r\n{5}\r\nkeep;\r\nOK\r\n\"stop;\"\r\nOK \"Done\"\r\nNO {7}\r\nline\r\n1\r\n"),
            new("doveadm", Doveadm,
                """[["doveadmResponse",[{"pid":"7","idle_start":"0","path":"/mail","prefix":"doveadm(alice): ","text":"Failed"}],"t"]]""",
                """[["doveadmResponse",{"alice":{"home":"/home/alice"}},"t"]]""", """[["error",{"type":"exitCode","exitCode":67},"t"]]"""),
        ])
    {
        MoreWords = [.. OddJson.Words, "M OK\r\n", "M NO\r\n", "M BAD\r\n", "* BYE\r\n", "{0}\r\n", "{2147483647}\r\n", "NIL", "()", "&AOQ-"],
    };

    private static bool Data(byte[] octets, Random random)
    {
        if (ImapData.Parse(octets) is not { } data)
        {
            return false;
        }

        var written = string.Join(' ', data.Items.Select(Write));
        Assert.Equal(written, string.Join(' ', ImapData.Parse(Encoding.Latin1.GetBytes(written))!.Items.Select(Write)));
        return true;

        static string Write(ImapData item) => item.Items.Count > 0 ? $"({string.Join(' ', item.Items.Select(Write))})"
            : item.Text.Contains('\0', StringComparison.Ordinal) ? "NUL" : $"{{{item.Text.Length}}}\r\n{item.Text}";
    }

    // However the answers are cut, the client sends the same commands and gets the same result.
    private static bool Ask(byte[] octets, Random random, Func<StoreWire, Task<object?>> ask)
    {
        var whole = Finished(RunAsync(new MemoryStream(octets)));
        Assert.Equal(whole, Finished(RunAsync(new CutStream(octets, random))));
        return whole.Result is not null;

        async Task<(string? Result, string Sent)> RunAsync(Stream answers)
        {
            var connection = new ScriptedConnection(answers);
            await using var wire = new StoreWire(connection, TimeProvider.System);
            try
            {
                return (Describe(await ask(wire)), connection.Sent);
            }
            catch (MoveException)
            {
                return (null, connection.Sent);
            }
            finally
            {
                // No name from the store begins a command of its own.
                if (connection.Sent is ['M' or 'P', ..] sent)
                {
                    Assert.Matches(@"^((M|P[0-9]+) [A-Z][^\r\n]*\r\n)+\z", sent);
                }
            }
        }
    }

    private static async Task<object?> ReadFoldersAsync(StoreWire wire)
    {
        var reader = await ImapMailReader.OpenAsync(new(wire), default);
        List<object?> read = [];
        foreach (var folder in await reader.ListAsync(default))
        {
            read.Add(await reader.ReadAsync(folder, default));
        }

        read.Add(await reader.LacksInboxAsync(() => Task.FromResult(false), default));
        return read;
    }

    private static async Task<object?> ReadMailboxAsync(StoreWire wire)
    {
        var mailbox = await new ImapSession(new(wire), hasGuids: true).ReadAsync(withMessages: true, default);
        Assert.Distinct(mailbox.Folders.Select(folder => folder.Name));
        Assert.All(mailbox.Folders, folder => Assert.All(folder.Messages, message => Assert.True(message.Uid < folder.UidNext)));
        return mailbox.Folders;
    }

    private static async Task<object?> FetchAsync(StoreWire wire) => await new ImapSession(new(wire)).FetchAsync(2, default);

    private static async Task<object?> ReadUidlsAsync(StoreWire wire)
    {
        var pop3 = new Pop3Client(wire);
        return (await pop3.UidlsAsync(default), await pop3.HeaderAsync(1, default));
    }

    private static async Task<object?> ReadScriptsAsync(StoreWire wire)
    {
        var sieve = new SieveClient(wire);
        var scripts = await sieve.ReadAsync(default);
        Assert.True(scripts.Active.Length == 0 || scripts.Find(scripts.Active) is not null);
        var refusal = await sieve.CheckAsync(new("a", "keep;"u8.ToArray()), default);
        HasNoControls(refusal, longest: 300);
        return (scripts, refusal);
    }

    private static bool Doveadm(byte[] octets, Random random)
    {
        using var http = new HttpClient(new FixedAnswer(octets)) { BaseAddress = new("http://127.0.0.1:1") };
        var doveadm = new Doveadm(http, "store", ["password"], new(), TimeProvider.System);
        var files = new DovecotFiles(doveadm, "alice");
        var answer = Try(doveadm.RunAsync("user", [], default));
        Assert.True(answer is null or { Rows: not null, Exit: 0 } or { Rows: null, Exit: > 0 });
        Assert.True(Try(doveadm.ListBusyProcessesAsync(default)) is null or { Count: > 0 });
        HasNoControls(Try(doveadm.ErrorAsync("alice", default))?.Text, longest: 400);
        Try(files.PathsAsync("dir", ["INBOX"], default));
        Try(files.HomeAsync(default));
        return answer is not null;

        static T? Try<T>(Task<T> call)
            where T : class
        {
            try
            {
                return Finished(call);
            }
            catch (MoveException)
            {
                return null;
            }
        }
    }
}
