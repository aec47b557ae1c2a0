using System.Text;
using MailProxy.Store.Imap.Search;
using MailProxy.Store.Mime;
using MailProxy.Store.Tests.Imap;
using MailProxy.Store.Tests.Sieve;
using Xunit;
using static MailProxy.Store.Tests.Mime.CostlyMessages;

namespace MailProxy.Store.Tests.Mime;

public sealed class MessageLimitsTests
{
    private const int Megabyte = 1_000_000;

    public static TheoryData<string> AllKinds => [.. Kinds.Keys];

    // The figures count every allocation, also of objects that live only for a moment. The messages are larger than all limits on fields and parts.
    [Theory]
    [MemberData(nameof(AllKinds))]
    public async Task Each_reader_allocates_a_bounded_amount_for_a_costly_message(string kind)
    {
        using var content = new MemoryStream(Encoding.Latin1.GetBytes(Of(kind, 3 * Megabyte)));
        var before = GC.GetAllocatedBytesForCurrentThread();
        var structure = await new MimeKitMessageAnalyzer().AnalyzeAsync(content, CancellationToken.None);
        Assert.InRange(Allocated(), 0, 60 * Megabyte);
        Assert.InRange(structure.Envelope.Length + structure.Body.Length + structure.BodyStructure.Length, 0, 3 * Megabyte);

        Assert.Contains(SearchedTexts.Read(content, CancellationToken.None).Contents, text => text.Contains("needle", StringComparison.Ordinal));
        Assert.InRange(Allocated(), 0, 80 * Megabyte);

        MessagePreview.Of(content, MimeTreeReader.Read(content, CancellationToken.None));
        Assert.InRange(Allocated(), 0, 30 * Megabyte);

        long Allocated() => -before + (before = GC.GetAllocatedBytesForCurrentThread());
    }

    [Theory]
    [MemberData(nameof(AllKinds))]
    public async Task A_costly_message_is_stored_found_and_fetched_whole(string kind)
    {
        var message = Of(kind, 270_000);
        await using var server = await ImapTestServer.StartAsync();
        await using var client = await server.LogInAsync();
        await client.AppendAsync(message);
        await client.OkAsync("SELECT INBOX");

        Assert.Contains(message, await client.OkAsync("FETCH 1 (BODY.PEEK[] PREVIEW ENVELOPE)"), StringComparison.Ordinal);
        Assert.Contains("* THREAD (1)", await client.OkAsync("THREAD REFERENCES UTF-8 TEXT needle"), StringComparison.Ordinal);
        Assert.Equal(
            message.Contains("Subject: last", StringComparison.Ordinal),
            (await client.OkAsync("SORT (FROM) UTF-8 SUBJECT last")).Contains("* SORT 1", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_group_that_is_cut_is_closed_and_other_lists_are_whole()
    {
        var header = $"From: g:{Repeat("a,", 99_000)}\r\nTo: {Repeat("Joe Doe <joe@example.org>,", 5_000)}\r\n";
        using var content = new MemoryStream(Encoding.Latin1.GetBytes(header));
        var envelope = (await new MimeKitMessageAnalyzer().AnalyzeAsync(content, CancellationToken.None)).Envelope;

        Assert.Equal(HeaderAddress.GroupEnd, Envelope.Addresses(envelope, EnvelopeField.From)[^1]);
        Assert.Equal(5_000, Envelope.Addresses(envelope, EnvelopeField.To).Count);
    }

    [Fact]
    public void A_stored_envelope_beyond_the_limit_is_still_read()
    {
        var envelope = Encoding.Latin1.GetBytes($"(NIL NIL ({Repeat("(NIL NIL \"a\" \"\")", 500_000)}) NIL NIL NIL NIL NIL NIL \"<id>\")");

        Assert.InRange(Envelope.Addresses(envelope, EnvelopeField.From).Count, 60_000, 70_000);
        Assert.Equal("<id>", Envelope.Text(envelope, EnvelopeField.MessageId));
    }

    [Theory]
    [InlineData("addresses", "address :contains 'from' 'a'", true)]
    [InlineData("addresses", "not header :contains 'from' 'friend'", true)]
    [InlineData("addresses", "header :is 'subject' 'last'", false)]
    [InlineData("addresses", "body :contains 'needle'", false)]
    [InlineData("address fields", "address :count 'gt' 'to' '0'", true)]
    [InlineData("fields", "not exists 'x-approved'", true)]
    [InlineData("fields", "not date 'received' 'year' '2026'", true)]
    [InlineData("fields", "size :over 1K", false)]
    [InlineData("encoded words", "not header :contains 'x' 'b'", true)]
    [InlineData("parts", "not body :contains 'word'", true)]
    [InlineData("levels", "not body :contains 'word'", true)]
    [InlineData("parameters", "not body :contains 'word'", true)]
    [InlineData("forwarded addresses", "not body :content 'message' :contains 'word'", true)]
    [InlineData("tags", "not body :contains 'word'", true)]
    [InlineData("tags", "not body :raw :contains 'word'", true)]
    [InlineData("tags", "not body :content 'image' :contains 'word'", false)]
    public void A_sieve_test_on_a_cut_view_is_an_error_and_the_message_is_kept(string kind, string test, bool isCut)
    {
        var outcome = SieveRunTests.Run($"if {test.Replace('\'', '"')} {{ discard; }}", Of(kind, kind == "tags" ? 5 * Megabyte : 3 * Megabyte));

        Assert.Equal((isCut, isCut ? 1 : 0), (outcome.Error?.Contains("exceeds a limit", StringComparison.Ordinal) == true, outcome.Filings.Count));
    }

    [Fact]
    public void Sieve_sees_text_after_a_large_attachment()
    {
        var message = "Content-Type: multipart/mixed; boundary=b\n\n--b\nContent-Type: image/png\n\n" + new string('x', 9 * Megabyte) + "\n--b\n\nword";

        Assert.Empty(SieveRunTests.Run("if body :contains \"word\" { discard; }", message).Filings);
    }

    [Fact]
    public void A_message_whose_header_is_cut_gets_no_vacation_reply() => Assert.Equal(
        "its header exceeds a limit",
        Store.Sieve.VacationReply.FindObstacle(
            new("away", 7, null, null, [], false, ""), SieveRunTests.MessageOf(Of("fields", Megabyte), "joe@example.net"), "alice@example.org"));
}
