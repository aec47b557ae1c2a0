using System.Globalization;
using System.Text.RegularExpressions;
using MailProxy.Protocols.Guards;
using Xunit;

namespace MailProxy.Protocols.Tests.Guards;

public sealed partial class SieveGuardTests
{
    [Theory]
    [InlineData("logout\n", "LOGOUT\r\n")]
    [InlineData("\r\n  NOOP  \"a\\\"\" \r\n", "NOOP \"a\\\"\"\r\n")]
    [InlineData("HAVESPACE {1+}\r\na 12\r\n", "HAVESPACE \"a\" 12\r\n")]
    [InlineData("PUTSCRIPT \"a\" \"keep;\"\r\n", "PUTSCRIPT \"a\" \"keep;\"\r\n")]
    [InlineData("PUTSCRIPT \"a\" {5}\nkeep;\n", "PUTSCRIPT \"a\" {5+}\r\nkeep;\r\n")]
    [InlineData("CHECKSCRIPT {0+}\r\n\r\n", "CHECKSCRIPT {0+}\r\n\r\n")]
    [InlineData("CHECKSCRIPT {15+}\r\nunauthenticated\r\n", "CHECKSCRIPT {15+}\r\nunauthenticated\r\n")]
    [InlineData(
        "CHECKSCRIPT {14+}\r\nUNAUTHENTICATE\r\n", "CHECKSCRIPT {14+}\r\n}\r\nLOGOUT\r\n}\r\n\r\nCHECKSCRIPT {14+}\r\nUNAUTHENTICATE\r\n")]
    [InlineData("CHECKSCRIPT {9+}\r\nNOOP {9+}\r\n", "CHECKSCRIPT {9+}\r\n}\r\nLOGOUT\r\nCHECKSCRIPT {9+}\r\nNOOP {9+}\r\n")]
    [InlineData("CHECKSCRIPT {9+}\r\n\"${1}\";\n}\r\n", "CHECKSCRIPT {9+}\r\n\"${1}\";\n}\r\n")]
    [InlineData("PUTSCRIPT \"\u00c3\u00bc\" {1+}\r\nx\r\n", "PUTSCRIPT {2+}\r\n\u00c3\u00bc {1+}\r\nx\r\n")]
    public void A_command_is_written_anew(string client, string heard)
    {
        var store = Play(client);

        Assert.Equal((heard, "OK\r\n"), (store.Heard, store.Told));
    }

    [Theory]
    [InlineData("UNAUTHENTICATE"), InlineData(" unauthenticate"), InlineData("\"UNAUTHENTICATE\""), InlineData("\tSTARTTLS")]
    [InlineData("AUTHENTICATE \"EXTERNAL\" {6+}\r\nNOOP\r\n"), InlineData("XCLIENT ADDR=192.0.2.1")]
    [InlineData("NOOP \"a\"UNAUTHENTICATE"), InlineData("NOOP\rUNAUTHENTICATE"), InlineData("NOOP\0UNAUTHENTICATE")]
    [InlineData("BOGUS {16+}\r\nUNAUTHENTICATE\r\n"), InlineData("PUTSCRIPT a {16}\r\nUNAUTHENTICATE\r\n")]
    [InlineData("GETSCRIPT {17+}\r\n\nUNAUTHENTICATE\r\n"), InlineData("CHECKSCRIPT \"\u00fc UNAUTHENTICATE\"")]
    public void A_refusal_comes_in_its_turn_and_the_session_goes_on(string command)
    {
        var store = Play($"NOOP\r\n{command}\r\nLOGOUT\r\n");

        Assert.Equal("NOOP\r\nLOGOUT\r\n", store.Heard);
        Assert.Matches("^OK\r\nNO \"[^\"]+\"\r\nOK\r\n$", store.Told);
    }

    [Theory, InlineData(1_000, "OK"), InlineData(1_001, "NO"), InlineData(40_000, "NO")]
    public void A_name_has_a_limit_and_a_script_has_none(int length, string answer)
    {
        var store = Play($"PUTSCRIPT {{{length}+}}\r\n{new string('n', length)} {{200000+}}\r\n{new string('s', 200_000)}\r\n");

        Assert.Matches($"^{answer}.*\n$", store.Told);
    }

    [Fact]
    public void The_capability_is_hidden_but_not_a_script_of_its_name() => Assert.Equal(
        "\"UNAUTHENTICATE\"\r\nOK\r\n\"SIEVE\" \"fileinto\"\r\nOK\r\n\"UNAUTHENTICATE\"\r\nOK\r\n",
        Play("LISTSCRIPTS\r\nCAPABILITY\r\nLISTSCRIPTS\r\n").Told);

    [Fact]
    public void Text_after_a_script_ends_the_session()
    {
        var (guard, store) = (new SieveGuard(), new Store());

        store.Play(guard, "CHECKSCRIPT {1+}\r\nx UNAUTHENTICATE\r\nNOOP\r\n");

        Assert.NotNull(guard.Problem);
        Assert.Equal("CHECKSCRIPT {1+}\r\nx", store.Heard);
    }

    [Theory, InlineData(0), InlineData(7), InlineData(14), InlineData(15)]
    public void The_word_never_passes_in_a_large_script(int cut)
    {
        var (guard, store) = (new SieveGuard(), new Store());
        var word = "unauthenticate\n";

        store.Play(guard, $"CHECKSCRIPT {{200000+}}\r\n{new string('\n', 150_000)}{word[..cut]}");
        store.Play(guard, word[cut..]);

        Assert.NotNull(guard.Problem);
        Assert.DoesNotContain('u', store.Heard);
    }

    [Theory, InlineData(false), InlineData(true)]
    public void A_store_never_sees_a_syntax_error_or_a_login(bool refusesEarly) => ModelStore.Explore(
        () => new SieveGuard(),
        () => new Store { RefusesEarly = refusesEarly },
        [
            "\r\n", "\r\n", "\r\n", "\n", "\r", " ", "\t", "\0", "\"", "UNAUTHENTICATE\r\n", "authenticate \"EXTERNAL\"", "NOOP",
            "CAPABILITY\r\n", "PUTSCRIPT \"a\"", "PUTSCRIPT \"\u00fc\"", "CHECKSCRIPT", "GETSCRIPT", " {16+}\r\n", " {2}\r\n",
            " {0+}\n", " \"a\"", " {99999999999999999999+}\r\n",
            "CHECKSCRIPT {16+}\r\nUNAUTHENTICATE\r\n\r\n", new string('x', 1_100),
        ],
        store => Assert.DoesNotContain(store.Verbs, verb => verb == "UNAUTHENTICATE" || (verb is "ERROR" or "AUTHENTICATE" && !refusesEarly)));

    private static Store Play(string client)
    {
        var store = new Store();
        store.Play(new SieveGuard(), client, new Random(1));
        return store;
    }

    // Takes only what Cyrus's lexer takes.
    private sealed partial class Store : ModelStore
    {
        /// <summary>True to refuse CHECKSCRIPT at the end of its first line, and to read the script as commands.</summary>
        public bool RefusesEarly { get; init; }

        protected override bool TryRead()
        {
            if (Verbs.Contains("LOGOUT"))
            {
                return false;
            }

            if (RefusesEarly && Unread.StartsWith("CHECKSCRIPT", StringComparison.Ordinal) && Unread.Contains('\n'))
            {
                Consume(Unread.IndexOf('\n') + 1);
                IsInStep = false;
                return Reply("NO");
            }

            var (shape, at) = ("", 0);
            while (!shape.EndsWith('\n'))
            {
                var end = Unread.IndexOf('\n', at) + 1;
                if (end == 0)
                {
                    return false;
                }

                var literal = Literal().Match(Unread[at..end]);
                shape += literal.Success ? Unread[at..(at + literal.Index)] + "\"\"" : Unread[at..end];
                at = end + (literal.Success ? int.Parse(literal.Groups[1].Value, CultureInfo.InvariantCulture) : 0);
                if (at > Unread.Length)
                {
                    return false;
                }
            }

            Consume(at);
            Verbs.Add(Command().Match(shape) is { Success: true } command ? command.Groups[1].Value.ToUpperInvariant() : "ERROR");
            return Reply(Verbs[^1] switch
            {
                "CAPABILITY" => "\"SIEVE\" \"fileinto\"\r\n\"UNAUTHENTICATE\"\r\nOK",
                "LISTSCRIPTS" => "\"UNAUTHENTICATE\"\r\nOK",
                _ => "OK",
            });
        }

        [GeneratedRegex(@"\{(\d+)\+\}\r\n\z")]
        private static partial Regex Literal();

        [GeneratedRegex("""^([A-Za-z]+)( \d+| "([ !#-\[\]-~]|\\["\\]){0,1014}"){0,2}\r\n\z""")]
        private static partial Regex Command();
    }
}
