using MailProxy.Store.Sieve;
using Xunit;

namespace MailProxy.Store.Tests.Sieve;

public sealed class SieveScriptTests
{
    [Theory]
    [InlineData("")]
    [InlineData("# only a comment")]
    [InlineData("/* a\r\n comment **/ KEEP ;")]
    [InlineData("if size :OVER 1k { discard; } elsif not true { stop; } else { }")]
    [InlineData("require [\"vacation\", \"comparator-i;octet\"]; vacation :days 3 :subject \"a\\\"b\" text: # why\n..away\n.\n;")]
    [InlineData("require \"variables\"; redirect \"${to}\";")]
    [InlineData("redirect \"Bob <bob@example.org>\";")]
    public void Valid_scripts_are_read(string text) => Assert.Equal("", ErrorOf(text));

    [Theory]
    [InlineData("keep;\r\nkeep", "line 2: ';' is missing.")]
    [InlineData("keep\nstop;", "line 1: keep takes no test. Is a ';' or a ',' missing?")]
    [InlineData("\n\nif true {", "line 3: '}' is missing.")]
    [InlineData("}", "line 1: a command must stand here.")]
    [InlineData("\nredirect \"a\nb", "line 2: this string has no end.")]
    [InlineData("/*/", "line 1: this comment has no end.")]
    [InlineData("redirect text:\na\n", "line 1: this text has no end: a line with only a dot.")]
    [InlineData("# a\n#\0", "line 2: a script cannot have NUL or a bare CR.")]
    [InlineData("if size :over 9999999999G {}", "line 1: this number is too large.")]
    [InlineData("if size 1 {}", "line 1: size takes :over or :under.")]
    [InlineData("/*\n*/ fileinto \"a\";", "line 2: this needs require \"fileinto\".")]
    [InlineData("require \"fileinto\"; fileinto :copy \"a\";", "line 1: this needs require \"copy\".")]
    [InlineData("require \"fileinto\"; fileinto [\"a\"];", "line 1: fileinto takes a string.")]
    [InlineData("require \"regex\";", "line 1: the extension 'regex' is not supported.")]
    [InlineData("keep; require \"copy\";", "line 1: require must come before all other commands.")]
    [InlineData("if true {} keep; else {}", "line 1: else must follow if or elsif.")]
    [InlineData("if true;", "line 1: if takes a block.")]
    [InlineData("if anyof true {}", "line 1: anyof takes tests in parentheses.")]
    [InlineData("if keep {}", "line 1: the test 'keep' is unknown.")]
    [InlineData("if header :is :contains \"a\" \"b\" {}", "line 1: :contains cannot follow :is.")]
    [InlineData("if header :comparator \"i;ascii-numeric\" \"a\" \"b\" {}", "line 1: this needs require \"comparator-i;ascii-numeric\".")]
    [InlineData("require \"envelope\"; if envelope \"cc\" \"b\" {}", "line 1: 'cc' is not a part of the envelope.")]
    [InlineData("require \"variables\"; set \"1\" \"b\";", "line 1: this is not the name of a variable.")]
    [InlineData("redirect \"a@b.org\nDATA\";", "line 1: 'a@b.org??DATA' is not a mail address.")]
    [InlineData("redirect \"bob\";", "line 1: 'bob' is not a mail address.")]
    public void An_error_names_its_line(string text, string error) => Assert.Equal(error, ErrorOf(text));

    [Theory]
    [InlineData(-1)]
    [InlineData(0)]
    [InlineData(1)]
    public void Size_and_depth_have_limits(int beyond)
    {
        Assert.Equal(beyond > 0, ErrorOf(new string('#', SieveScript.MaxOctets + beyond)).Length > 0);
        Assert.Equal(beyond > 0, ErrorOf($"if {string.Concat(Enumerable.Repeat("not ", SieveParser.MaxDepth - 1 + beyond))} true {{}}").Length > 0);
    }

    [Fact]
    public void Any_change_to_a_script_gives_an_error_or_a_script_that_runs()
    {
        var words = """
            if anyof ( header :matches [ "subject" , "to" ] "*a?" , not size :over 1K , date :zone "+0100" "date" "year" "${1}" ) { set :lower "a" "${0}" ;
            addflag "a" "b" ; fileinto :copy :flags "x" "${a}" ; } elsif allof ( body :content "" :count "ge" "1" , hasflag "a" "b" ) { stop ; }
            else { redirect "a@example.org" ; } if address :detail :is "to" "" { vacation :days 1 :mime "x" ; }
            """.Split(' ', '\n');
        string[] extra = [.. words, "\"", "\\", "text:\n", "\n.\n", "/*", "#", ":", "é", "\ud83d"];
        var (random, valid) = (new Random(5228), 0);
        for (var round = 0; round < 5_000; round++)
        {
            var changed = words.ToList();
            for (var changes = random.Next(3); changes > 0; changes--)
            {
                var at = random.Next(changed.Count - 1);
                changed.RemoveRange(at, random.Next(2));
                changed.InsertRange(at, random.GetItems(extra, random.Next(2)));
            }

            var text = string.Join(' ', changed);
            if (ErrorOf(SieveRunTests.RequireAll + text) is { Length: > 0 } error)
            {
                Assert.Matches(@"^line \d+: \P{Cc}+$", error);
                continue;
            }

            SieveRunTests.Run(text);
            valid++;
        }

        Assert.InRange(valid, 1_000, 4_000);
    }

    private static string ErrorOf(string text)
    {
        Assert.Equal(SieveScript.TryRead(text, maySend: true, out var error) is null, error.Length > 0);
        return error;
    }
}
