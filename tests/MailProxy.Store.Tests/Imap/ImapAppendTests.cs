using System.Text.RegularExpressions;
using Xunit;

namespace MailProxy.Store.Tests.Imap;

/// <summary>MULTIAPPEND, CATENATE, BINARY, REPLACE and UTF8=ACCEPT.</summary>
public sealed class ImapAppendTests
{
    private const string Small = "Subject: small\r\n\r\nbody\r\n";
    private static readonly string Large = "Subject: large\r\n\r\n" + string.Concat(Enumerable.Repeat("x LOGOUT\r\n", 7_000));

    [Fact]
    public async Task Short_and_long_messages_of_one_command_are_all_appended()
    {
        await using var scene = await ImapScene.StartAsync();

        var answer = await scene.One.OkAsync($"APPEND INBOX {Literal(Small)} (\\Seen) {Literal(Large)} {Literal(Large)} {Literal(Small)}");

        Assert.Matches(@"\[APPENDUID \d+ 1:4\]", answer);
        await scene.ExpectAsync("SEARCH SEEN LARGER 70000", "SEARCH 2");
        await scene.ExpectAsync("SEARCH SUBJECT small", "SEARCH 1 4");
    }

    [Theory]
    [InlineData("INBOX LARGE {0+}\r\n LARGE", "NO [CANNOT]")]
    [InlineData("INBOX LARGE (\\Seen LARGE LARGE", "BAD")]
    [InlineData("nowhere LARGE LARGE", "NO [TRYCREATE]")]
    [InlineData("INBOX CATENATE (TEXT LARGE TEXT LARGE TEXT LARGE)", "NO [TOOBIG]")]
    [InlineData("INBOX LARGE CATENATE (URL \"/INBOX/;UID=9]\" TEXT LARGE)", "NO [BADURL /INBOX/;UID=9?]")]
    public async Task A_refused_command_appends_nothing_and_its_messages_are_not_taken_for_commands(string arguments, string refusal)
    {
        await using var scene = await ImapScene.StartAsync();

        await scene.RefuseAsync("APPEND " + arguments.Replace("LARGE", Literal(Large), StringComparison.Ordinal), refusal);

        await scene.ExpectAsync("SEARCH ALL", "SEARCH");
    }

    [Fact]
    public async Task Append_does_not_read_the_messages_that_the_mailbox_has()
    {
        await using var scene = await ImapScene.StartAsync();
        await scene.One.AppendAsync(Small, "Sent");

        await using var sent = (await scene.Server.Engine.OpenUserAsync("alice@example.org", TestContext.Current.CancellationToken)).OpenForAppend("Sent");

        Assert.Equal(0, Assert.IsType<Store.Engine.OpenMailbox>(sent).State.LoadedCount);
        await scene.ExpectAsync("STATUS Sent (MESSAGES)", "STATUS \"Sent\" (MESSAGES 1)");
    }

    [Fact]
    public async Task Too_many_messages_are_refused()
    {
        await using var scene = await ImapScene.StartAsync();
        await scene.One.OkAsync("APPEND Sent " + string.Join(' ', Enumerable.Repeat(Literal(Small), 256)));
        await scene.RefuseAsync("APPEND Sent " + string.Join(' ', Enumerable.Repeat(Literal(Small), 257)), "NO [LIMIT]");
        await scene.ExpectAsync("STATUS Sent (MESSAGES)", "STATUS \"Sent\" (MESSAGES 256)");
    }

    [Fact]
    public async Task A_message_is_joined_from_stored_parts_and_text()
    {
        await using var scene = await ImapScene.StartAsync(Small);
        await scene.One.OkAsync($"APPEND INBOX CATENATE (URL \"/inbox/;UID=1/;SECTION=HEADER\" TEXT {Literal("new ")} URL \";UID=1/;SECTION=1/;PARTIAL=1.2\")");
        await scene.ExpectAsync("FETCH 2 BODY.PEEK[]", "2 FETCH (BODY[] {24}|Subject: small||new od)");
    }

    [Fact]
    public async Task A_binary_part_is_stored_in_base64_and_comes_back_as_it_was()
    {
        await using var scene = await ImapScene.StartAsync();
        await scene.One.OkAsync("APPEND INBOX ~" + Literal(
            "Content-Type: multipart/mixed; boundary=b\r\n\r\n--b\r\nContent-Transfer-Encoding: binary\r\n\r\n\0\n\u00e4\r\n"
            + "--b\r\nContent-Transfer-Encoding: quoted-printable\r\n\r\na=3D= \r\nb\r\n--b\r\nContent-Transfer-Encoding: rot13\r\n\r\nx\r\n--b--\r\n"));

        await scene.ExpectAsync(
            "FETCH 1 (BINARY.SIZE[1] BINARY.PEEK[1] BODY.PEEK[1])", "1 FETCH (BINARY.SIZE[1] 3 BINARY[1] ~{3}|\0\n\u00e4 BODY[1] {6}|AArk|)");
        await scene.ExpectAsync("FETCH 1 BINARY.PEEK[2]<1.5>", "1 FETCH (BINARY[2]<1> {2}|=b)");
        await scene.RefuseAsync("FETCH 1 BINARY.PEEK[3]", "NO [UNKNOWN-CTE]");
        await scene.RefuseAsync("FETCH 1 BINARY[HEADER]", "BAD");
    }

    [Fact]
    public async Task Replace_removes_only_the_named_message_and_only_if_the_new_one_is_stored()
    {
        await using var scene = await ImapScene.StartAsync(ImapScene.Plain(2));
        await scene.One.OkAsync("STORE 2 +FLAGS (\\Deleted)");
        await scene.RefuseAsync($"REPLACE 1 nowhere {Literal(Large)}", "NO [TRYCREATE]");
        await scene.RefuseAsync($"UID REPLACE 7 INBOX {Literal(Small)}", "NO");
        await scene.RefuseAsync($"REPLACE 1:2 INBOX {Literal(Small)}", "BAD");

        Assert.Matches(@"^OK \[APPENDUID \d+ 3\] Replaced.\|1 EXPUNGE\|2 EXISTS$", await scene.SayAsync($"REPLACE 1 INBOX {Literal(Large)}"));

        await scene.ExpectAsync("UID SEARCH ALL", "SEARCH 2 3");
    }

    [Fact]
    public async Task A_client_with_utf8_and_one_without_see_the_same_mailboxes()
    {
        await using var scene = await ImapScene.StartAsync();
        const string Name = "R&D \u00c3\u00bc";
        await scene.ExpectAsync("ENABLE UTF8=ACCEPT", "ENABLED UTF8=ACCEPT");
        await scene.One.OkAsync($"CREATE \"{Name}\"");
        await scene.One.OkAsync($"APPEND \"{Name}\" UTF8 (~{Literal(Large)})");

        await scene.ExpectAsync("LIST \"\" \"R&*\"", $"LIST (\\HasNoChildren) \"/\" \"{Name}\"");
        Assert.Matches(Regex.Escape("(MESSAGES 1)"), await scene.Other.OkAsync("STATUS \"R&-D &APw-\" (MESSAGES)"));
        await scene.RefuseAsync("CREATE \"\u00fc\"", "BAD");
    }

    private static string Literal(string text) => $"{{{text.Length}+}}\r\n{text}";
}
