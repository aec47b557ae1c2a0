using System.Text.RegularExpressions;
using MailProxy.Store.Imap.Commands;
using MailProxy.Store.Imap.Search;
using Xunit;
using static MailProxy.Store.Tests.Mime.CostlyMessages;

namespace MailProxy.Store.Tests.Imap;

public sealed class ImapLimitTests
{
    private static readonly string[] Messages = ["From: a@example.net\r\n\r\none\r\n", "From: b@example.net\r\n\r\ntwo\r\n"];

    [Theory]
    [InlineData("SEARCH ", "OR FROM other ", "FROM a@example.net", "")]
    [InlineData("SEARCH ", "OR ", "FROM a@example.net", " TO other")]
    [InlineData("SEARCH ", "OR (FROM other) (", "FROM a@example.net", ")")]
    [InlineData("SEARCH ", "(NOT FROM b@ ", "ALL", ")")]
    [InlineData("SEARCH ", "NOT NOT ((", "1", "))")]
    [InlineData("SORT (DATE) UTF-8 ", "OR HEADER X other ", "1", "")]
    public async Task A_long_chain_is_searched(string start, string before, string middle, string after)
    {
        await using var scene = await ImapScene.StartAsync(Messages);

        await scene.ExpectAsync(start + Repeat(before, 1_999) + middle + Repeat(after, 1_999), start.Split(' ')[0] + " 1");
    }

    [Theory]
    [InlineData("SEARCH ALL", " ALL", "", 1_999)]
    [InlineData("UID SORT (DATE) UTF-8 ", "OR 1 ", "ALL", 1_999)]
    [InlineData("THREAD REFERENCES UTF-8 ALL", " TEXT a", "", 200)]
    [InlineData("SEARCH ", "NOT OR 1 ", "ALL", 50)]
    [InlineData("FETCH 1 (UID", " FLAGS", ")", 99)]
    [InlineData("FETCH 1 BODY.PEEK[HEADER.FIELDS (a", " a", ")]", 199)]
    [InlineData("FETCH 1 BINARY.SIZE[1", ".1", "]", 99)]
    [InlineData("LIST \"\" (a", " a", ")", 19)]
    [InlineData("LIST \"\" ", "*a", "", 1_024)]
    [InlineData("LSUB ", "a", " %", 2_047)]
    [InlineData("LIST (REMOTE", " REMOTE", ") \"\" a", 9)]
    [InlineData("STATUS INBOX (SIZE", " SIZE", ")", 9)]
    [InlineData("NOTIFY SET", " (personal NONE)", "", 1_000)]
    [InlineData("NOTIFY SET (mailboxes (a", " a", ") NONE)", 999)]
    [InlineData("STORE 1 +FLAGS (a", " a", ")", 199)]
    [InlineData("STORE 1 +FLAGS ", "a", "", 100)]
    [InlineData("APPEND INBOX (a", " a", ") {4+}\r\nA: 1", 199)]
    public async Task A_command_past_a_limit_is_refused_with_its_name(string start, string piece, string end, int most)
    {
        await using var scene = await ImapScene.StartAsync(Messages);

        await scene.RefuseAsync(start + Repeat(piece, most + 1) + end, "NO [LIMIT] A command can have ");
        await scene.One.OkAsync(start + Repeat(piece, most) + end);
    }

    [Fact]
    public async Task A_message_set_may_fill_the_line()
    {
        await using var scene = await ImapScene.StartAsync(Messages);

        await scene.ExpectAsync($"SEARCH {Repeat("1,", 32_000)}1", "SEARCH 1");
    }

    [Theory]
    [InlineData("OR ALL")]
    [InlineData("OR ALL ALL)")]
    [InlineData("(OR ALL)")]
    [InlineData("(ALL")]
    [InlineData("()")]
    [InlineData("NOT")]
    [InlineData("NOT(ALL)")]
    [InlineData("(ALL)(ALL)")]
    public async Task An_incomplete_condition_is_a_syntax_error(string keys)
    {
        await using var scene = await ImapScene.StartAsync(Messages);

        await scene.RefuseAsync("SEARCH " + keys, "BAD ");
    }

    [Theory]
    [InlineData("LIST \"\" Inbox*", "INBOX INBOX/Sub")]
    [InlineData("LIST Inbox *", "INBOX INBOX/Sub")]
    [InlineData("LIST \"\" inbo%", "INBOX")]
    [InlineData("LIST \"\" i%x/%", "INBOX/Sub")]
    [InlineData("LIST \"\" inbox/sub", "")]
    [InlineData("LIST \"\" INBOX*", "INBOX INBOX/Sub INBOXES")]
    [InlineData("LIST (SUBSCRIBED) \"\" (a Inbox/%)", "INBOX/Sub")]
    [InlineData("LSUB \"\" Inbox*b", "INBOX/Sub")]
    public async Task Only_inbox_itself_matches_in_any_case(string command, string names)
    {
        await using var scene = await ImapScene.StartAsync();
        await scene.One.OkAsync("CREATE INBOX/Sub");
        await scene.One.OkAsync("CREATE INBOXES");
        await scene.One.OkAsync("SUBSCRIBE INBOX/Sub");

        Assert.Equal(names, string.Join(' ', (await scene.SayAsync(command)).Split('|').Select(line => line.Split(' ')[^1].Trim('"'))));
    }

    [Fact]
    public async Task Many_wildcards_in_a_row_are_one()
    {
        await using var scene = await ImapScene.StartAsync();

        Assert.Equal(await scene.SayAsync("LIST \"\" *X"), await scene.SayAsync($"LIST \"\" {Repeat("%*%", 20_000)}X"));
    }

    [Fact]
    public void A_pattern_matches_as_a_regular_expression_does()
    {
        var random = new Random(9051);
        for (var round = 0; round < 5_000; round++)
        {
            var start = new string('c', random.Next(2) * 60);
            var (name, pattern) = (start + random.GetString("ab/", random.Next(8)), start + random.GetString("ab/*%", random.Next(8)));
            var expression = string.Concat(pattern.Select(one => one switch { '*' => ".*", '%' => "[^/]*", _ => $"{one}" }));

            Assert.Equal(Regex.IsMatch(name, $"^{expression}$"), new ListPattern(ListPattern.JoinWildcards(pattern)).Matches(name));
        }
    }

    [Fact]
    public void A_long_term_is_found_as_a_short_one_is()
    {
        var random = new Random(3501);
        for (var round = 0; round < 5_000; round++)
        {
            var letters = Repeat("\u0434\u0414", 12) + "b";
            var (text, term) = (random.GetString(letters, 200), random.GetString(letters, random.Next(28, 45)));

            Assert.Equal(text.Contains(term, StringComparison.OrdinalIgnoreCase), new SearchTerm(term).IsIn(text));
        }
    }
}
