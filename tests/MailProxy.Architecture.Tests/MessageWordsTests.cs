using System.Text.RegularExpressions;
using Xunit;

namespace MailProxy.Architecture.Tests;

/// <summary>
/// The program decides by codes, not by the words of a message. These tests find the usual ways to break that rule.
/// They read names and literals, so they miss a phrase in a constant that is searched in a variable such as <c>text</c>.
/// </summary>
public sealed partial class MessageWordsTests
{
    // The files that turn words into a code, and whose words they read.
    private static readonly Dictionary<string, string> Edges = new()
    {
        ["src/MailProxy.Routing/Consul/ConsulFaults.cs"] = "Consul",
        ["src/MailProxy.Store/Engine/Database/LibRocksDb.cs"] = "RocksDB",
        ["src/MailProxy.Proxy/Replies/ReplyRow.cs"] = "mail stores, by the rows of ReplyTable",
        ["src/MailProxy.Directory/Providers/Ldap/BindJudge.cs"] = "LDAP servers",
        ["src/MailProxy.Directory/TypedName.cs"] = "directories and stores, which may repeat a name that must stay out of the log",
        ["src/MailProxy.Operations/Import/DirectorReader.cs"] = "doveadm's table of directors",
        ["src/MailProxy.Operations/Import/DoveconfSettings.cs"] = "doveconf",
        ["src/MailProxy.Transport/Tls/ConnectionTls.cs"] = "SslStream",
        ["src/MailProxy.Transport/Tls/SslStreamReason.cs"] = "SslStream",
    };

    private static readonly IReadOnlyList<SourceFile> Code =
    [
        .. Repository.Sources("src"),
        .. Directory.EnumerateFiles(Path.Combine(Repository.Root, "src"), "*.razor", SearchOption.AllDirectories)
            .Select(file => new SourceFile(file)),
    ];

    [Fact]
    public void Only_the_edges_search_the_words_of_messages() =>
        Offences.None(Code.Where(file => !Edges.ContainsKey(file.RelativePath)).SelectMany(file => file.Find(ByWords())));

    [Fact]
    public void Each_edge_still_searches_words() =>
        Offences.None(Edges.Keys.Except(Code.Where(file => ByWords().IsMatch(file.Text)).Select(file => file.RelativePath)));

    // Operators search for the words of Postfix, Dovecot and HAProxy: deferred, mail client, operations node, PROXY protocol, rollback, brute force.
    [Fact]
    public void Messages_use_the_usual_terms() => Offences.None(Code.SelectMany(file => file.Find(UnusualTerm())));

    [Theory]
    [InlineData("""error.Message.Contains("(Moves:MaxPulls)", StringComparison.Ordinal)""", true)]
    [InlineData("""problem.EndsWith(KeptAfterLoss, StringComparison.Ordinal)""", true)]
    [InlineData("""reason?.Contains("promote")""", true)]
    [InlineData("""text.Contains("disk is full")""", true)]
    [InlineData("""store is { StateDetail: "set offline by the operator" }""", true)]
    [InlineData("""if (login.Detail == "wrong password")""", true)]
    [InlineData("""Pattern().IsMatch(error.Message)""", true)]
    [InlineData("""if (login.Reason == "bad_credentials")""", false)]
    [InlineData("""reason.StartsWith("store_", StringComparison.Ordinal)""", false)]
    [InlineData("""new Result(outcome, Detail: "no such user")""", false)]
    [InlineData("""message.StartsWith(UserKey)""", false)]
    public void The_pattern_tells_words_from_codes(string code, bool isByWords) => Assert.Equal(isByWords, ByWords().IsMatch(code));

    [GeneratedRegex(
        """
        # A search in something that is named like a message, unless for a code with an underscore.
        (Message|[Rr]eason|[Pp]roblem|[Dd]etail|[Nn]otice|[Tt]rouble|[Ss]entence|Unreadiness|Who|Remedy)[?!]?
            \.(Contains|StartsWith|EndsWith|IndexOf)\((?!'|"[a-z]+_[a-z_]*")
        # A search for several words in anything.
        | \.(Contains|StartsWith|EndsWith|IndexOf|Equals)\(\$?"[^"\n]*[A-Za-z]{2}\ [a-z]{2}
        # A comparison with several words, also in a property pattern.
        | (Message|[Rr]eason|[Pp]roblem|[Dd]etail|[Nn]otice|[Tt]rouble)\ (==|!=|is|is\ not)\ "[^"\n]*\w\ \w
        | \{\ [^{}()\n]*(Message|Reason|Problem|Detail):\ "[^"\n]*\w\ \w
        # A regular expression on a message.
        | Match\([\w.]*\.(Message|Reason|Problem|Detail)\b
        """,
        RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex ByWords();

    // Lines of comments do not count.
    [GeneratedRegex(
        @"^(?![ \t]*(//|#|@\*)).*\b(puts? off|[Mm]ail programs?|nodes? for operations|PROXY headers?|back in time|password guessers?)\b",
        RegexOptions.Multiline)]
    private static partial Regex UnusualTerm();
}
