using System.Text;
using MailProxy.Store.Imap.Session;
using Xunit;

namespace MailProxy.Store.Tests.Imap;

public sealed class ExtraBlanksTests
{
    [Fact]
    public async Task Commands_with_blanks_too_many_are_taken()
    {
        await using var scene = await ImapScene.StartAsync(["Subject: a\r\n\r\none\r\n"]);
        string[] commands =
        [
            "UID SEARCH RETURN ( ALL ) UNDELETED  ALL", "SEARCH ( OR  ALL ALL ) ", "SEARCH SUBJECT {1+}\r\na ", "STATUS Sent (MESSAGES )",
            "STATUS  Sent  ( MESSAGES  UNSEEN)", "FETCH 1 ( UID BODY.PEEK[HEADER.FIELDS ( Subject )] )", "STORE 1  +FLAGS ( \\Seen )", "STORE 1 FLAGS ( )",
            "LIST ( SUBSCRIBED ) \"\"  * RETURN ( CHILDREN )", "SORT ( REVERSE DATE ) UTF-8 ALL", "APPEND  Sent ( \\Seen )  {4+}\r\nA: 1 ",
            "APPEND Sent {4+}\r\nA: 1  {4+}\r\nA: 2", $"APPEND Sent  {{99999+}}\r\n{new string(' ', 99_999)} ", "SELECT INBOX ( CONDSTORE ) ",
        ];
        foreach (var command in commands)
        {
            await scene.One.OkAsync(command);
        }
    }

    [Fact]
    public void Strings_and_literals_keep_their_blanks()
    {
        var random = new Random(9051);
        for (var round = 0; round < 2_000; round++)
        {
            var words = Enumerable.Range(0, 1 + random.Next(4)).Select(_ => random.GetString(" ()\"\\{1}a", random.Next(6))).Select(text => random.Next(3) switch
            {
                0 => "a",
                1 => $"{{{text.Length}{(random.Next(2) == 0 ? "+" : "")}}}\r\n{text}",
                _ => $"\"{text.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal)}\"",
            }).ToList();
            var loose = $"({Blanks()}{words.Aggregate((left, right) => $"{left} {Blanks()}{right}")}{Blanks()}) {words[0]}{Blanks()}";

            Assert.Equal($"({string.Join(' ', words)}) {words[0]}", Encoding.ASCII.GetString(ExtraBlanks.Remove(Encoding.ASCII.GetBytes(loose)).Span));
        }

        string Blanks() => new(' ', random.Next(3));
    }
}
