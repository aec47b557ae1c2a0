using System.IO.Pipelines;
using MailProxy.Moves.ForeignStores.Clients;
using Microsoft.AspNetCore.Connections;

namespace MailProxy.Moves.Tests;

/// <summary>An answer that is not by the grammar stops a move with an error for the operator.</summary>
public sealed class MalformedAnswerTests
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("""[{"path":"\ud800"}]""")]
    [InlineData("""[{"\ud800":"/mail"}]""")]
    [InlineData("""[{"path":"/a","path":"/b"}]""")]
    [InlineData("""["/mail"]""")]
    public async Task Rows_of_doveadm_that_cannot_be_read_are_an_error(string rows)
    {
        using var http = new HttpClient(new Rows(rows)) { BaseAddress = new("https://dovecot.invalid") };
        var files = new DovecotFiles(new(http, "old", ["secret"], new(), TimeProvider.System), "alice");

        await Assert.ThrowsAsync<MoveException>(() => files.PathsAsync("dir", ["INBOX"], Stop));
    }

    [Fact]
    public async Task A_message_takes_no_memory_before_it_has_come()
    {
        var session = SessionWith("* 1 FETCH (UID 2 BODY[] {2147483647}\r\nab");

        await Assert.ThrowsAsync<MoveException>(() => session.FetchAsync(2, Stop));
    }

    [Theory]
    [InlineData("* 1 FETCH (a\0b)")]
    [InlineData("* 1 FETCH (a\rb)")]
    public async Task A_line_with_nul_or_cr_is_malformed_also_if_it_comes_in_one_piece(string line) =>
        await Assert.ThrowsAsync<MoveException>(() => SessionWith($"{line}\r\nM OK\r\n").Imap.RunAsync("NOOP", Stop));

    private static ImapSession SessionWith(string answers)
    {
        var pipes = new Pipes(PipeReader.Create(new MemoryStream(Encoding.Latin1.GetBytes(answers))), PipeWriter.Create(Stream.Null));
        return new(new(new(new DefaultConnectionContext("store", pipes, pipes), TimeProvider.System)));
    }

    private sealed record Pipes(PipeReader Input, PipeWriter Output) : IDuplexPipe;

    private sealed class Rows(string rows) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            Task.FromResult(new HttpResponseMessage { Content = new StringContent($"""[["doveadmResponse",{rows},"t"]]""") });
    }
}
