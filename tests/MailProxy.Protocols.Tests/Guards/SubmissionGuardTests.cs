using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using MailProxy.Protocols.Conversations;
using MailProxy.Protocols.Guards;
using Xunit;

namespace MailProxy.Protocols.Tests.Guards;

public sealed partial class SubmissionGuardTests
{
    private const string Recipient = "RCPT TO:<a>\r\n";

    [Theory]
    [InlineData("AUTH PLAIN AGJvYgB4", 503), InlineData("xclient LOGIN=bob", 503), InlineData("XFORWARD ADDR=192.0.2.1", 503)]
    [InlineData("STARTTLS", 503), InlineData(" XCLIENT LOGIN=bob", 500), InlineData("XCLIENT\tLOGIN=bob", 500)]
    [InlineData("NOOP \rXCLIENT LOGIN=bob", 500), InlineData("NOOP \0", 500), InlineData("", 500), InlineData(".", 500)]
    [InlineData("BDAT", 501), InlineData("BDAT +5", 501), InlineData("BDAT 5 FIRST", 501)]
    public void A_refusal_comes_in_its_turn_and_the_session_goes_on(string command, int code)
    {
        var store = Play($"NOOP\n{command}\r\nRSET\r\n");

        Assert.Equal("NOOP\r\nRSET\r\n", store.Heard);
        Assert.Equal($"250 {code} 250", CodesOf(store));
    }

    [Theory, InlineData(1_999, "250"), InlineData(2_000, "250"), InlineData(2_001, "500"), InlineData(40_000, "500")]
    public void A_line_has_a_limit(int length, string code) =>
        Assert.Equal($"{code} 250", CodesOf(Play("NOOP ".PadRight(length - 2, 'x') + "\r\nNOOP\r\n")));

    [Theory]
    [InlineData("XCLIENT LOGIN=bob\r\n..\r\n", "XCLIENT LOGIN=bob\r\n..\r\n")]
    [InlineData("a\n.\nXCLIENT\r\n", "a\r\n..\r\nXCLIENT\r\n")]
    [InlineData("a\r\n.\nXCLIENT\r\n", "a\r\n..\r\nXCLIENT\r\n")]
    [InlineData("a\n.\r\nXCLIENT\r\n", "a\r\n..\r\nXCLIENT\r\n")]
    [InlineData("a\r\n.\r\r\nXCLIENT\r\n", "a\r\n..\r\nXCLIENT\r\n")]
    [InlineData("a\r.\rXCLIENT\r\n", "a . XCLIENT\r\n")]
    [InlineData("", "")]
    public void A_message_ends_only_at_a_dot_between_two_crlf(string message, string taken)
    {
        var store = Play($"{Recipient}DATA\r\n{message}.\r\nNOOP\r\n");

        Assert.Equal([taken], store.Contents);
        Assert.Equal("250 354 250 250", CodesOf(store));
    }

    [Fact]
    public void What_follows_a_refused_data_is_judged_as_commands()
    {
        var store = Play("DATA\r\nXCLIENT LOGIN=bob\r\n.\r\n");

        Assert.Equal(("DATA\r\n", "554 503 500"), (store.Heard, CodesOf(store)));
    }

    [Fact]
    public void A_chunk_arrives_unchanged_and_gets_one_reply()
    {
        var chunk = $"XCLIENT LOGIN=bob\r\n.\r\n auth\n\0{new string('x', 300_000)}DATA\r\n";

        var store = Play($"{Recipient}BDAT 2\r\nabBDAT {chunk.Length}\r\n{chunk}bdat 0 last\r\n");

        Assert.Equal("ab" + chunk, string.Concat(store.Contents));
        Assert.Equal("250 250 250 250", CodesOf(store));
        Assert.EndsWith("BDAT 0 LAST\r\n", store.Heard, StringComparison.Ordinal);
    }

    [Fact]
    public void After_a_refused_piece_the_rest_of_the_chunk_is_discarded()
    {
        var store = new Store { SkipsRefusedChunks = true };

        store.Play(new SubmissionGuard(hasChunking: true), "BDAT 15 LAST\r\nXCLIENT\r\nRSET\r\nNOOP\r\n");

        Assert.Equal(("BDAT 1\r\nXNOOP\r\n", "554 250"), (store.Heard, CodesOf(store)));
    }

    [Fact]
    public void The_end_of_a_refused_chunk_does_not_turn_an_argument_into_a_command()
    {
        var store = Play($"BDAT 2043\r\n{new string('x', 2_043)}NOOP XCLIENT LOGIN=bob\r\n");

        Assert.DoesNotContain("XCLIENT", store.Heard, StringComparison.Ordinal);
        Assert.Equal("503 503", CodesOf(store));
    }

    [Theory]
    [InlineData(false, "NOOP", "451"), InlineData(true, "HELO a", "451"), InlineData(false, "EHLO a", "250")]
    public void Bdat_needs_the_stores_latest_offer(bool hasChunking, string first, string code)
    {
        var store = new Store();

        store.Play(new SubmissionGuard(hasChunking), $"{first}\r\n{Recipient}BDAT 6 LAST\r\nRSET\r\nNOOP\r\n");

        Assert.Equal($"250 250 {code} 250", CodesOf(store));
        Assert.Equal(code == "250", store.Verbs.Contains("BDAT"));
        Assert.DoesNotContain("RSET", store.Verbs);
    }

    [Fact]
    public void What_is_refused_is_not_offered() =>
        Assert.Equal("250 OK\r\n250-store\r\n250 CHUNKING\r\n", Play("NOOP\r\nEHLO a\r\n").Told);

    [Theory]
    [InlineData("DATA\r\n", "354 Go\r\n552 Too large\r\n"), InlineData("NOOP\r\n", "354 Go\r\n"), InlineData("NOOP\r\n", "What?\r\n")]
    public void A_reply_out_of_turn_ends_the_session(string command, string replies)
    {
        var guard = new SubmissionGuard(hasChunking: true);
        guard.FromClient(Encoding.ASCII.GetBytes(command));
        guard.Take(isToStore: true, new byte[100]);

        guard.FromStore(Encoding.ASCII.GetBytes(replies));
        guard.FromClient("NOOP\r\n"u8);

        Assert.NotNull(guard.Problem);
        Assert.False(guard.HasOutput(isToStore: true));
    }

    [Fact]
    public void The_end_waits_for_a_chunk_and_its_reply()
    {
        var (guard, store) = (new SubmissionGuard(hasChunking: true), new Store());
        store.Play(guard, $"{Recipient}BDAT 6 LAST\r\nDA");

        guard.End();
        Assert.Equal(ConversationStand.Busy, guard.Stand);
        store.Play(guard, "TA\r\nNOOP\r\n");

        Assert.Equal(("DATA\r\n", "250 250"), (string.Concat(store.Contents), CodesOf(store)));
        Assert.Equal(ConversationStand.Boundary, guard.Stand);
    }

    [Theory, InlineData(true), InlineData(false)]
    public void A_store_never_sees_a_command_about_identity(bool skipsRefusedChunks) => ModelStore.Explore(
        () => new SubmissionGuard(hasChunking: true),
        () => new Store { SkipsRefusedChunks = skipsRefusedChunks },
        [
            "\r\n", "\n", "\r", " ", "\t", "\0", ".", "\r\n.\r\n", "XCLIENT LOGIN=bob\r\n", "xforward ", "AUTH PLAIN\r\n", "XCL",
            "IENT\r\n", "STARTTLS\r\n", "NOOP ", "RSET\r\n", Recipient, Recipient, "DATA\r\n", "DATA\r\n", "BDAT 19\r\n",
            "BDAT 3 LAST\r\n", "BDAT 2100\r\n", "EHLO a\r\n", "HELO a\r\n", new string('x', 2_043),
        ],
        store => Assert.DoesNotContain(store.Verbs, verb => verb is "XCLIENT" or "XFORWARD" or "AUTH" or "STARTTLS"));

    private static Store Play(string client)
    {
        var store = new Store();
        store.Play(new SubmissionGuard(hasChunking: true), client, new Random(1));
        return store;
    }

    private static string CodesOf(Store store) =>
        string.Join(' ', store.Told.Split("\r\n").Where(line => line is [_, _, _, ' ', ..]).Select(line => line[..3]));

    // Has the leniencies of all servers: any line end, blanks before a verb, long lines split, chunks read as commands.
    private sealed partial class Store : ModelStore
    {
        private bool _hasRecipient;
        private bool _isInMessage;
        private int? _chunk;

        public bool SkipsRefusedChunks { get; init; }

        protected override bool TryRead()
        {
            if (_chunk is { } size)
            {
                if (Unread.Length < size)
                {
                    return false;
                }

                Contents.Add(Consume(size));
                _chunk = null;
                return Reply(_hasRecipient ? "250 OK" : "554 No recipient");
            }

            var end = (_isInMessage ? MessageEnd() : Line()).Match(Unread);
            if (!end.Success)
            {
                return false;
            }

            var text = Consume(end.Index + end.Length);
            if (!_isInMessage)
            {
                return Serve(text.ToUpperInvariant().Split([' ', '\t', '\r', '\n', '\0'], StringSplitOptions.RemoveEmptyEntries));
            }

            Contents.Add(text[..end.Index]);
            _isInMessage = _hasRecipient = false;
            return Reply("250 Queued");
        }

        private bool Serve(string[] words)
        {
            Verbs.Add(words.FirstOrDefault(""));
            switch (words)
            {
                case ["DATA", ..]:
                    _isInMessage = _hasRecipient;
                    return Reply(_hasRecipient ? "354 Go" : "554 No recipient");
                case ["BDAT", var size, ..] when _hasRecipient || SkipsRefusedChunks:
                    _chunk = int.Parse(size, CultureInfo.InvariantCulture);
                    return true;
                case ["BDAT", ..]:
                    IsInStep = false;
                    return Reply("503 No recipient");
                case ["EHLO", ..]:
                    return Reply("250-store\r\n250-AUTH=PLAIN\r\n250-CHUNKING\r\n250-XFORWARD ADDR\r\n250 XCLIENT ADDR");
                default:
                    _hasRecipient = words is ["RCPT", ..] || (_hasRecipient && words is not ["RSET", ..]);
                    return Reply("250 OK");
            }
        }

        [GeneratedRegex(@"\A([^\r\n]{2048}|[^\r\n]*(\r?\n|\r(?=[^\n])))")]
        private static partial Regex Line();

        [GeneratedRegex(@"(?<=\A|[\r\n])\.(\r*\n|\r(?=[^\r\n]))")]
        private static partial Regex MessageEnd();
    }
}
