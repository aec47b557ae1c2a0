using System.Text;
using System.Text.RegularExpressions;
using MailProxy.Store.Sieve;
using Xunit;

namespace MailProxy.Store.Tests.Sieve;

public sealed class SieveRunTests
{
    private const string Mail = """
        Received: from a by b; Tue, 3 Feb 2026 23:30:00 -0700
        From: "Doe, Joe" <Joe@Example.net>
        To: team: alice+lists@example.org, bob@example.org;
        Subject: [acme-users] =?utf-8?q?Gr=C3=BC=C3=9Fe?=
         and more
        X-Score: 007 points
        X-Empty:
        Content-Type: multipart/mixed; boundary=b

        --b
        Content-Type: text/plain; charset=utf-8
        Content-Transfer-Encoding: base64

        c2VjcmV0IHdvcmQ=
        --b
        Content-Type: application/json

        {"key":1}
        --b--

        """;

    internal static string RequireAll => $"require [\"{string.Join("\", \"", SieveSyntax.Extensions)}\"];";

    [Theory]
    [InlineData("header :is 'subject' '[ACME-users] Grüße and more'", true)]
    [InlineData("header :contains 'subject' 'GRÜ'", false)]
    [InlineData("header :contains :comparator 'i;octet' 'subject' 'ACME'", false)]
    [InlineData("header :matches 'subject' '*Gr??ße*'", true)]
    [InlineData("header :matches 'subject' '\\\\**'", false)]
    [InlineData("header :is 'x-empty' ''", true)]
    [InlineData("header :contains 'x-missing' ''", false)]
    [InlineData("exists ['from', 'x-missing']", false)]
    [InlineData("allof (size :over 100, size :under 1K)", true)]
    [InlineData("address 'from' 'joe@example.net'", true)]
    [InlineData("address :contains 'from' 'Doe'", false)]
    [InlineData("address :domain ['cc', 'to'] 'example.org'", true)]
    [InlineData("address :localpart 'to' 'alice'", false)]
    [InlineData("allof (address :user 'to' 'alice', address :detail 'to' 'lists')", true)]
    [InlineData("address :detail 'from' ''", false)]
    [InlineData("allof (envelope :localpart 'from' 'joe', envelope 'TO' 'alice@example.org')", true)]
    [InlineData("address :count 'eq' :comparator 'i;ascii-numeric' ['to', 'from'] '3'", true)]
    [InlineData("header :value 'lt' :comparator 'i;ascii-numeric' 'x-score' '10'", true)]
    [InlineData("header :value 'gt' :comparator 'i;ascii-numeric' 'subject' '99999999999999999999999'", true)]
    [InlineData("header :value 'ne' 'x-missing' 'a'", false)]
    [InlineData("body :contains 'secret word'", true)]
    [InlineData("body :raw :contains 'secret word'", false)]
    [InlineData("body :raw :contains 'c2VjcmV0'", true)]
    [InlineData("body :content 'text' :contains 'key'", false)]
    [InlineData("body :content 'application' :contains 'key'", true)]
    [InlineData("date :originalzone 'received' 'iso8601' '2026-02-03T23:30:00-07:00'", true)]
    [InlineData("date :zone '+0100' 'received' 'weekday' '3'", true)]
    [InlineData("date :zone '+0000' 'received' 'julian' '61075'", true)]
    [InlineData("date :matches 'subject' 'year' '*'", false)]
    [InlineData("currentdate :value 'ge' 'date' '2026-02-01'", true)]
    [InlineData("string :count 'eq' ['', 'a', '${unset}'] '1'", true)]
    [InlineData("mailboxexists 'INBOX'", true)]
    [InlineData("mailboxexists ['INBOX', 'Other']", false)]
    public void A_test_gives_the_answer_of_its_rfc(string test, bool holds) => Assert.Equal(holds ? "" : "INBOX", Describe($"if {test} {{ discard; }}"));

    [Theory]
    [InlineData("fileinto 'a'; stop; fileinto 'b';", "a")]
    [InlineData("if true { if true { stop; } fileinto 'a'; } fileinto 'b';", "INBOX")]
    [InlineData("if false { fileinto 'a'; } elsif true { fileinto 'b'; } else { fileinto 'c'; } if true { fileinto 'd'; }", "b, d")]
    [InlineData("fileinto :copy 'a'; redirect :copy 'b@example.net';", "a, INBOX, b@example.net")]
    [InlineData("redirect 'b@example.net'; redirect 'B <b@example.net>';", "b@example.net")]
    [InlineData("keep; discard;", "INBOX")]
    [InlineData("vacation 'away';", "INBOX")]
    [InlineData("setflag 'a b'; addflag ['B', 'c']; removeflag 'A'; fileinto :copy :flags 'd' 'x';", "x d, INBOX b c")]
    [InlineData("addflag 'v' 'a b'; if hasflag 'v' 'B' { fileinto '${v}'; }", "a b")]
    [InlineData("if header :matches 'subject' '[*-*] *' { set :upperfirst 'List' '${1}'; fileinto '${list}/${2}${9}${a b}'; }", "Acme/users${a b}")]
    [InlineData("set :length :quotewildcard 'a' 'ü*'; fileinto '${a}';", "3")]
    public void Commands_give_their_actions(string script, string actions) => Assert.Equal(actions, Describe(script));

    [Theory]
    [InlineData("vacation 'a'; vacation 'b';", 1, "vacation may run only once")]
    [InlineData("set 'a' 'x@example.net\n'; redirect '${a}';", 1, "is not a mail address")]
    [InlineData("fileinto 'a';", SieveRun.MaxActions + 1, "32 times at most")]
    [InlineData("set 'a' '${a}x'; redirect '${a}@example.net';", SieveRun.MaxRedirects + 1, "4 times at most")]
    [InlineData("set 'a' 'x${a}${a}${a}${a}${a}${a}${a}${a}';", 1_000, "takes too long")]
    public void After_an_error_the_message_is_only_kept(string command, int times, string error)
    {
        var outcome = Run("discard;" + string.Concat(Enumerable.Repeat(command.Replace('\'', '"'), times)));

        Assert.Contains(error, outcome.Error, StringComparison.Ordinal);
        Assert.Equal((Filing.Keep, 0, null), (Assert.Single(outcome.Filings), outcome.Redirects.Count, outcome.Vacation));
    }

    [Theory]
    [InlineData("From: a@xn--mnchen-3ya.example\n\n", "address :domain 'from' 'xn--mnchen-3ya.example'")]
    [InlineData("From: a@xn--mnchen-3ya.example\n\n", "not address 'from' 'a@münchen.example'")]
    [InlineData("From: a@münchen.example\n\n", "address :domain 'from' 'münchen.example'")]
    [InlineData("From: Jörg <jörg@example.org>\n\n", "address :localpart 'from' 'jörg'")]
    [InlineData("From: \"unclosed <a@example.org>\n\n", "address 'from' 'a@example.org'")]
    [InlineData("Subject: Invoice\n\t42\tb\n\n", "header :is 'subject' 'Invoice 42\tb'")]
    [InlineData("Subject: =?utf-8?q?a?=\n\t=?utf-8?q?b?=\n\tc\n\n", "header :is 'subject' 'ab c'")]
    [InlineData("To: <a@x>;<b@x>\n\n", "allof (address 'to' 'a@x', address 'to' 'b@x')")]
    [InlineData("To: \"a\"@x\n\n", "address 'to' 'a@x'")]
    [InlineData("Content-Type: text/html\n\nGr&uuml;&szlig;e&nbsp;&#x26; R&D<!-- <b> -->;", "body :text :is 'Grüße & R&D;'")]
    [InlineData("Content-Type: text/html\n\nclick <b>here</b> if 1 < 2<br", "allof (body :is 'click here if 1 < 2', body :contains '<b>')")]
    [InlineData("Content-Type: text/html\n\nclick <b>here</b>", "allof (body :contains 'click here', not body :content 'text' :contains 'click here')")]
    [InlineData("Subject: a\n\nb", "allof (header :matches 'subject' '*', body :matches '*', string '${1}' 'a')")]
    [InlineData("A: 1\n", "not body :contains ''")]
    [InlineData("A: 1\n\n", "body :raw :is ''")]
    [InlineData("Content-Type: text\n\nword", "body :is 'word'")]
    [InlineData("Content-Type: multipart/mixed; boundary=b\n\nbefore\n--b\n\n--b--\nafter", "body :content 'multipart' :contains 'before'")]
    [InlineData("Content-Type: multipart/mixed; boundary=b\n\nbefore\n--b\n\n--b--\nafter", "body :content 'multipart' :is 'after'")]
    [InlineData("Content-Type: message/rfc822\n\nA: 1\n\nword", "allof (body :content 'message/rfc822' :is 'A: 1', body :is 'word')")]
    public void A_test_holds_for_an_odd_message(string mail, string test) => Assert.Empty(Run($"if {test.Replace('\'', '"')} {{ discard; }}", mail).Filings);

    [Theory]
    [InlineData("redirect 'a@x'; redirect 'b@x'; redirect 'c@x'; redirect 'd@x'; redirect 'e@x';", true)]
    [InlineData("if size :over 1 { redirect 'a@x'; redirect 'b@x'; if true { redirect 'c@x'; redirect :copy 'd@x'; } redirect 'e@x'; }", true)]
    [InlineData("redirect 'a@x'; redirect 'b@x'; redirect 'c@x'; redirect 'd@x'; redirect 'A@x'; stop; redirect 'e@x';", false)]
    [InlineData("if size :over 1 { redirect 'a@x'; redirect 'b@x'; redirect 'c@x'; } else { redirect 'd@x'; redirect 'e@x'; }", false)]
    public void Too_many_redirects_are_seen_before_the_script_runs(string script, bool isRefused) => Assert.Equal(
        isRefused ? "line 1: a message can be redirected 4 times at most." : null,
        SieveForecast.FindTooManyRedirects(SieveScript.TryRead(RequireAll + script.Replace('\'', '"'), maySend: true, out _)!.Commands));

    [Fact]
    public void Many_stars_take_few_steps()
    {
        var outcome = Run($"if string :matches \"{new string('a', 4_000)}\" \"{string.Concat(Enumerable.Repeat("*a", 200))}b\" {{ discard; }}");

        Assert.Equal((null, 1), (outcome.Error, outcome.Filings.Count));
    }

    [Fact]
    public void Wildcards_match_as_a_lazy_regular_expression_does()
    {
        var random = new Random(5229);
        var test = new SieveNode("string", 1) { Tags = { ["match"] = (":matches", null) } };
        for (var round = 0; round < 5_000; round++)
        {
            var (text, pattern, matcher) = (random.GetString("ab", random.Next(8)), random.GetString("ab*?", random.Next(7)), new SieveMatcher());
            var expected = Regex.Match(text, $"^{string.Concat(pattern.Select(one => one switch { '*' => "(.*?)", '?' => "(.)", _ => $"{one}" }))}$");

            Assert.Equal(expected.Success, matcher.Matches(test, [text], [pattern]));
            Assert.Equal(expected.Success ? expected.Groups.Values.Select(group => group.Value) : [], matcher.Groups);
        }
    }

    internal static SieveMessage MessageOf(string text, string sender)
    {
        var octets = Encoding.UTF8.GetBytes(text.ReplaceLineEndings("\r\n"));
        return new(sender, octets.Length, () => new MemoryStream(octets));
    }

    internal static SieveOutcome Run(string text, string mail = Mail)
    {
        var script = SieveScript.TryRead(RequireAll + text, maySend: true, out var error);
        Assert.Equal("", error);
        return SieveRun.Run(script!, new(MessageOf(mail, "joe@example.net"), "alice@example.org", new(2026, 2, 4, 8, 0, 0, default), name => name == "INBOX"));
    }

    private static string Describe(string script)
    {
        var outcome = Run(script.Replace('\'', '"'));
        Assert.Null(outcome.Error);
        return string.Join(", ", outcome.Filings.Select(filing => string.Join(' ', filing.Flags.Prepend(filing.Mailbox))).Concat(outcome.Redirects));
    }
}
