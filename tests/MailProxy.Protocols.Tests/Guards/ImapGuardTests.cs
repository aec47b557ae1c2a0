using System.Globalization;
using System.Text.RegularExpressions;
using MailProxy.Protocols.Guards;
using Xunit;

namespace MailProxy.Protocols.Tests.Guards;

public sealed partial class ImapGuardTests
{
    [Theory]
    [InlineData("b UNAUTHENTICATE", "b"), InlineData("b compress deflate", "b"), InlineData("b STARTTLS", "b")]
    [InlineData("b LOGIN {3+}\r\nbob {8+}\r\nx NOOP\r\n", "b"), InlineData("b LOGIN {3}", "b"), InlineData("b AUTHENTICATE EXTERNAL", "b")]
    [InlineData("b  UNAUTHENTICATE", "b"), InlineData(" b UNAUTHENTICATE", "\\*"), InlineData("b\tUNAUTHENTICATE", "\\*")]
    [InlineData("b NOOP\rx LOGIN a b", "b"), InlineData("b NOOP x UNAUTHENTICATE ", "b"), InlineData("b APPEND a {4294967297}", "b")]
    public void A_refusal_comes_in_its_turn_and_the_session_goes_on(string command, string tag)
    {
        var store = Play($"a NOOP\n{command}\r\nc NOOP\r\n");

        Assert.Equal("a NOOP\r\nc NOOP\r\n", store.Heard);
        Assert.Matches($"^a OK\r\n{tag} BAD .*\nc OK\r\n$", store.Told);
    }

    [Theory, InlineData("", "+ go\r\n+ go\r\n"), InlineData("+", "")]
    public void Literals_pass_and_the_client_sees_only_the_continuations_that_it_awaits(string plus, string continuations)
    {
        var store = Play($"a APPEND {{0{plus}}}\r\n {{18{plus}}}\r\nx UNAUTHENTICATE\r\n\r\n");

        Assert.Equal(["", "x UNAUTHENTICATE\r\n"], store.Contents);
        Assert.Equal($"{continuations}a OK\r\n", store.Told);
    }

    [Fact]
    public void A_refused_literal_never_reaches_the_store()
    {
        var store = Play("a BOGUS {18+}\r\nx UNAUTHENTICATE\r\n {1+}\r\nx\r\nb BOGUS {18}\r\nc NOOP\r\n");

        Assert.Equal("a BOGUS {18}\r\nb BOGUS {18}\r\nc NOOP\r\n", store.Heard);
    }

    [Theory, InlineData("done\r\n"), InlineData("")]
    public void Idle_is_followed(string done) =>
        Assert.Equal("+ idling\r\na OK\r\nb OK\r\n", Play($"a IDLE\r\n{done}b NOOP\r\n").Told);

    [Fact]
    public void Capabilities_are_hidden_but_not_within_a_message() => Assert.Equal(
        "* CAPABILITY IMAP4rev1 IDLE\r\na OK [CAPABILITY IMAP4rev1] done\r\n"
        + "* 1 FETCH (BODY[] {34}\r\n* CAPABILITY UNAUTHENTICATE\r\n+ x\r\n)\r\nb OK\r\n",
        Play("a CAPABILITY\r\nb FETCH\r\n").Told);

    [Fact]
    public void A_store_never_sees_a_command_about_identity() => ModelStore.Explore(
        () => new ImapGuard(),
        () => new Store(),
        [
            "\r\n", "\r\n", "\n", "\r", " ", "\t", "\0", "\"", "a ", "a UNAUTHENTICATE\r\n", "unauthenticate", "a COMPRESS DEFLATE\r\n",
            "a LOGIN", "a NOOP", "a APPEND", "a APPEND", "a BOGUS", "a IDLE\r\n", "DONE\r\n", "a FETCH\r\n", " {18+}\r\n", " {18}\r\n",
            " {0+}\n", " {2+}\r\n", " {000000000000000000018+}\r\n",
        ],
        store => Assert.DoesNotContain(store.Verbs, verb => verb is "UNAUTHENTICATE" or "COMPRESS" or "LOGIN"));

    private static Store Play(string client)
    {
        var store = new Store();
        store.Play(new ImapGuard(), client, new Random(1));
        return store;
    }

    // Takes literals only in APPEND, and would read any other as commands.
    private sealed partial class Store : ModelStore
    {
        private string[]? _command;
        private int? _literal;

        protected override bool TryRead()
        {
            if (_literal is { } size && Unread.Length >= size)
            {
                Contents.Add(Consume(size));
                _literal = null;
            }

            if (_literal is not null || Line().Match(Unread) is not { Success: true } line)
            {
                return false;
            }

            var text = Consume(line.Length);
            var isFirst = _command is null;
            _command ??= [.. text.Split([' ', '\t', '\r', '\n', '\0'], StringSplitOptions.RemoveEmptyEntries), "*", ""];
            var (tag, verb) = (_command[0], _command[1].ToUpperInvariant());
            Verbs.Add(verb);
            if (verb == "APPEND" && Literal().Match(text) is { Success: true } literal)
            {
                _literal = int.Parse(literal.Groups[1].Value, CultureInfo.InvariantCulture);
                return literal.Groups[2].Length > 0 || Reply("+ go");
            }

            if (verb == "IDLE" && isFirst)
            {
                return Reply("+ idling");
            }

            _command = null;
            return Reply(verb switch
            {
                "CAPABILITY" => $"* CAPABILITY IMAP4rev1 COMPRESS=DEFLATE IDLE Unauthenticate\r\n{tag} OK [CAPABILITY IMAP4rev1 UNAUTHENTICATE] done",
                "FETCH" => $"* 1 FETCH (BODY[] {{34}}\r\n* CAPABILITY UNAUTHENTICATE\r\n+ x\r\n)\r\n{tag} OK",
                _ => $"{tag} OK",
            });
        }

        [GeneratedRegex(@"\A[^\r\n]*(\r?\n|\r(?=[^\n]))")]
        private static partial Regex Line();

        [GeneratedRegex(@"\{(\d+)(\+?)\}\r?\n")]
        private static partial Regex Literal();
    }
}
