using System.Text;
using MailProxy.Protocols.Milter;
using MailProxy.Proxy.Milter;
using Xunit;

namespace MailProxy.Proxy.Tests.Milter;

public sealed class EditedHeaderTests
{
    private const string Header = "Received: a\r\nSubject: x\r\nReceived: b\r\n";

    [Theory]
    [InlineData(MilterVerb.AddHeader, 0u, "X-A", "1", Header + "X-A: 1\r\n")]
    [InlineData(MilterVerb.InsertHeader, 0u, "X-A", "1", "X-A: 1\r\n" + Header)]
    [InlineData(MilterVerb.InsertHeader, 1u, "X-A", "1", "X-A: 1\r\n" + Header)]
    [InlineData(MilterVerb.InsertHeader, 2u, "X-A", "1", "Received: a\r\nX-A: 1\r\nSubject: x\r\nReceived: b\r\n")]
    [InlineData(MilterVerb.InsertHeader, 4u, "X-A", "1", Header + "X-A: 1\r\n")]
    [InlineData(MilterVerb.InsertHeader, 99u, "X-A", "1", Header + "X-A: 1\r\n")]
    [InlineData(MilterVerb.ChangeHeader, 1u, "subject", "y", "Received: a\r\nsubject: y\r\nReceived: b\r\n")]
    [InlineData(MilterVerb.ChangeHeader, 0u, "Subject", "y", "Received: a\r\nSubject: y\r\nReceived: b\r\n")]
    [InlineData(MilterVerb.ChangeHeader, 2u, "Received", "", "Received: a\r\nSubject: x\r\n")]
    [InlineData(MilterVerb.ChangeHeader, 3u, "Received", "c", Header + "Received: c\r\n")]
    [InlineData(MilterVerb.ChangeHeader, 3u, "Received", "", Header)]
    [InlineData(MilterVerb.AddHeader, 0u, "X-A", "1\n\t2\r\n 3\n", Header + "X-A: 1\r\n\t2\r\n 3\r\n")]
    [InlineData(MilterVerb.AddHeader, 0u, "X-A", "1\nBcc: victim@example.org", Header + "X-A: 1\r\n\tBcc: victim@example.org\r\n")]
    [InlineData(MilterVerb.AddHeader, 0u, "X-A", "1\n\nbody", Header + "X-A: 1\r\n\t\r\n\tbody\r\n")]
    [InlineData(MilterVerb.AddHeader, 0u, "X:-\r\nA", "1", Header + "X-A: 1\r\n")]
    public void Header_changes_work_as_in_sendmail_and_cannot_add_a_line(MilterVerb verb, uint index, string name, string value, string expected)
    {
        var header = new EditedHeader(HeaderFieldReader.Read(Encoding.Latin1.GetBytes(Header)));
        Assert.False(header.IsEdited);
        header.Apply(new(verb, index, name, value, []), hasLeadingSpace: false);
        Assert.Equal(expected + "\r\n", Encoding.Latin1.GetString(header.ToOctets().Span));
        Assert.True(header.IsEdited);
    }

    [Theory]
    [InlineData(MilterVerb.AddHeader)]
    [InlineData(MilterVerb.InsertHeader)]
    [InlineData(MilterVerb.ChangeHeader)]
    public void A_field_without_a_name_is_not_added_because_it_would_end_the_header(MilterVerb verb)
    {
        var header = new EditedHeader(HeaderFieldReader.Read(Encoding.Latin1.GetBytes(Header)));
        header.Apply(new(verb, 1, "\t:", "value", []), hasLeadingSpace: false);
        Assert.Equal(Header + "\r\n", Encoding.Latin1.GetString(header.ToOctets().Span));
    }

    // An inserted header field gets the same position as it would in Postfix.
    [Theory]
    [InlineData("0", "X0|Ours|Received|Subject|Received")]
    [InlineData("1", "Ours|X1|Received|Subject|Received")]
    [InlineData("2", "Ours|Received|X2|Subject|Received")]
    [InlineData("11", "Ours|X1|X1|Received|Subject|Received")]
    [InlineData("00", "X0|X0|Ours|Received|Subject|Received")]
    [InlineData("01", "X0|X1|Ours|Received|Subject|Received")]
    [InlineData("02", "X0|Ours|X2|Received|Subject|Received")]
    public void Our_received_field_counts_for_the_position_of_inserted_fields(string places, string expected)
    {
        var header = new EditedHeader(HeaderFieldReader.Read(Encoding.Latin1.GetBytes(Header)));
        foreach (var place in places)
        {
            header.Apply(new(MilterVerb.InsertHeader, (uint)(place - '0'), $"X{place}", "1", []), hasLeadingSpace: false);
        }

        var lines = Encoding.Latin1.GetString(header.ToOctets("Ours: x\r\n"u8).Span).Split("\r\n", StringSplitOptions.RemoveEmptyEntries);
        Assert.Equal(expected, string.Join('|', lines.Select(line => line.Split(':')[0])));
    }

    [Fact]
    public void Other_replies_do_not_change_the_header()
    {
        var header = new EditedHeader(HeaderFieldReader.Read(Encoding.Latin1.GetBytes(Header)));
        header.Apply(new(MilterVerb.AddRecipient, 0, "<a@example.org>", "", []), hasLeadingSpace: false);
        Assert.False(header.IsEdited);
        Assert.Equal(Header + "\r\n", Encoding.Latin1.GetString(header.ToOctets().Span));
    }
}
