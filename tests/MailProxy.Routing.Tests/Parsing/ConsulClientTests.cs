using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using MailProxy.Routing.Consul;
using MailProxy.Routing.Consul.Client;
using MailProxy.Routing.Consul.Client.Model;
using MailProxy.Routing.Tests.Feed;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.Routing.Tests.Parsing;

public sealed class ConsulClientTests
{
    private static CancellationToken None => CancellationToken.None;

    [Fact]
    public async Task Missing_members_and_null_are_empty_values()
    {
        const string json =
            """[{"Node":{"Node":"n","Address":"10.0.0.1","Meta":null},"Service":{"ID":"s","Service":"mail-store","Tags":null,"Meta":null},"Checks":null}]""";
        using var consul = Client(_ => (200, json));
        var health = Assert.Single((await consul.Health.ServiceAsync("mail-store", default, None)).Value);
        Assert.Equal(("", "10.0.0.1"), (health.Service.Address, health.Node.Address));
        Assert.Empty(health.Checks);
    }

    [Theory]
    [InlineData("", "")]
    [InlineData("mail", "")]
    [InlineData("mail", "east")]
    public async Task Each_operation_of_a_transaction_names_the_namespace_and_the_partition(string space, string partition)
    {
        var handler = new TxnRecorder();
        var options = new ConsulOptions { Address = "consul.test:8500", Namespace = space, Partition = partition };
        using var consul = new ConsulClient(options, handler, TimeProvider.System);

        await consul.Txn.ApplyAsync([new() { Verb = "set", Key = "a" }, new() { Verb = "delete", Key = "b" }], None);
        await consul.Kv.PutAsync("users/a@b", new byte[1], None);

        var expected = (space.Length == 0 ? null : space, partition.Length == 0 ? null : partition);
        Assert.Equal([expected, expected, expected], handler.Operations.Select(one => ((string?)one["Namespace"], (string?)one["Partition"])));
    }

    [Theory]
    [InlineData(301, "", ConsulFault.Permanent)]
    [InlineData(403, "Permission denied", ConsulFault.Denied)]
    [InlineData(500, "No cluster leader", ConsulFault.Temporary)]
    [InlineData(200, "not json", ConsulFault.Temporary)]
    [InlineData(200, "null", ConsulFault.Temporary)]
    public async Task Bad_answers_have_different_faults(int status, string body, ConsulFault fault)
    {
        using var consul = Client(_ => (status, body));
        var error = await Assert.ThrowsAsync<ConsulException>(() => consul.Kv.ListAsync("p/", default, None));
        Assert.Equal((fault, status), (error.Fault, error.StatusCode));
    }

    [Theory]
    [InlineData("")]
    [InlineData("404 page not found")]
    [InlineData("{}")]
    public async Task No_status_of_another_server_means_missing_or_done(string body)
    {
        Func<ConsulClient, Task>[] requests =
        [
            consul => consul.Kv.GetAsync("p/a", default, None), consul => consul.Kv.GetAsync("p/a@b", default, None),
            consul => consul.Kv.ListAsync("p/", default, None), consul => consul.Kv.KeysAsync("p/", default, None),
            consul => consul.Kv.LookAtFolderAsync("p/", None), consul => consul.Kv.DeleteAsync("p/a", None),
            consul => consul.Kv.CasAsync("p/a@b", new byte[1], 1, None), consul => consul.Session.RenewAsync("id", None),
            consul => consul.Session.InfoAsync("id", None), consul => consul.Health.NodeAsync("node", None),
            consul => consul.Health.ServiceAsync("mail-store", default, None), consul => consul.Agent.ServiceAsync("id", None),
            consul => consul.Agent.DeregisterServiceAsync("id", None),
        ];
        foreach (var status in Enumerable.Range(201, 399))
        {
            using var consul = new ConsulClient(new() { Address = "consul.test:8500" }, new ForeignHandler(status, body), TimeProvider.System);
            var isListed = status is (>= 300 and <= 401) or 403 or 405 or 413;
            foreach (var request in requests)
            {
                var error = await Assert.ThrowsAsync<ConsulException>(() => request(consul));
                Assert.Equal((status, isListed), (error.StatusCode, error.Fault != ConsulFault.Temporary));
            }
        }
    }

    [Fact]
    public async Task A_transaction_that_fails_in_unknown_words_has_not_found_or_deleted_a_key()
    {
        using var consul = Client(_ => (409, """{"Errors":[{"OpIndex":0,"What":"new words"}]}"""));
        await Assert.ThrowsAsync<ConsulException>(() => consul.Kv.GetAsync("p/a@b", default, None));
        await Assert.ThrowsAsync<ConsulException>(() => consul.Kv.DeleteAsync("p/a@b", None));
    }

    [Fact]
    public async Task A_blocking_query_for_a_service_avoids_the_agents_stream_and_keeps_its_order()
    {
        const string json = """[{"Node":{"Node":"b"},"Service":{"ID":"s"}},{"Node":{"Node":"a"},"Service":{"ID":"s"}}]""";
        using var consul = Client(url => url.Contains("near=_agent", StringComparison.Ordinal) ? (200, json) : (400, url));
        var answer = await consul.Health.ServiceAsync("mail-store", new(Index: 1, TimeSpan.FromSeconds(1)), None);
        Assert.Equal(["a", "b"], answer.Value.Select(one => one.Node.Node));
    }

    [Fact]
    public async Task A_denial_in_a_transaction_names_the_missing_rule()
    {
        const string json = """{"Results":null,"Errors":[{"OpIndex":1,"What":"Permission denied"}]}""";
        using var consul = Client(_ => (409, json));
        var error = await Assert.ThrowsAsync<ConsulException>(() => consul.Txn.ApplyAsync(
            [new() { Verb = "get", Key = "mailproxy/moves/1" }, new() { Verb = "set", Key = "mailproxy/users/bob@example.org" }], None));
        Assert.Equal(ConsulFault.Denied, error.Fault);
        Assert.Contains("""needs key_prefix "mailproxy/users/" { policy = "write" }""", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, "/v1/txn?consistent")]
    [InlineData(false, "/v1/txn")]
    public async Task A_key_that_is_read_in_a_transaction_is_read_in_the_mode_that_was_asked_for(bool isConsistent, string expected)
    {
        using var consul = Client(url => url == expected ? (200, """{"Results":[{"KV":{"Key":"p/a@b","ModifyIndex":7}}]}""") : (400, url));
        Assert.Equal(7UL, (await consul.Kv.GetAsync("p/a@b", new ConsulQuery(Consistent: isConsistent), None)).Index);
    }

    [Fact]
    public async Task A_denied_key_names_the_missing_rule()
    {
        using var consul = Client(_ => (403, "Permission denied"));
        var error = await Assert.ThrowsAsync<ConsulException>(() => consul.Kv.GetAsync("mailproxy/slots", default, None));
        Assert.EndsWith("""needs key_prefix "mailproxy/" { policy = "read" }""", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Foreign_error_texts_forge_no_log_lines()
    {
        using var consul = Client(_ => (500, "first\r\nsecond\u001b[31m" + new string('x', 5000)));
        var error = await Assert.ThrowsAsync<ConsulException>(() => consul.Kv.GetAsync("k", default, None));
        Assert.DoesNotContain(error.Message, char.IsControl);
        Assert.InRange(error.Message.Length, 1, 500);
    }

    [Fact]
    public async Task A_prefix_without_its_slash_and_a_key_that_would_become_another_are_never_sent()
    {
        var sent = 0;
        using var consul = Client(_ => (200, (++sent).ToString(null as IFormatProvider)));
        await Assert.ThrowsAsync<ArgumentException>(() => consul.Kv.ListAsync("mailproxy/users/bob", default, None));
        await Assert.ThrowsAsync<ArgumentException>(() => consul.Kv.DeleteTreeAsync("mailproxy", None));
        await Assert.ThrowsAsync<ArgumentException>(() => consul.Kv.GetAsync("mailproxy/users/../slots", default, None));
        await Assert.ThrowsAsync<ArgumentException>(() => consul.Kv.PutAsync("k", new byte[(512 * 1024) + 1], None));
        await Assert.ThrowsAsync<ArgumentException>(() => consul.Txn.ApplyAsync([new() { Verb = "set", Key = "a//b" }], None));
        Assert.Equal(0, sent);
    }

    [Fact]
    public async Task A_token_file_is_read_again_after_a_refusal_and_the_token_is_in_no_message()
    {
        var file = Path.Combine(System.IO.Directory.CreateTempSubdirectory("mailproxy-token").FullName, "token");
        await File.WriteAllTextAsync(file, "old-secret\n");
        var handler = new TokenHandler("new-secret");
        using var consul = new ConsulClient(new ConsulOptions { Address = "c.test:1", TokenFile = file }, handler, TimeProvider.System);

        var refused = await Assert.ThrowsAsync<ConsulException>(() => consul.Kv.GetAsync("k", default, None));
        Assert.DoesNotContain("secret", refused.ToString(), StringComparison.Ordinal);
        await File.WriteAllTextAsync(file, "new-secret\n");
        Assert.False((await consul.Kv.GetAsync("k", default, None)).Found);

        File.Delete(file);
        Assert.False((await consul.Kv.GetAsync("k", default, None)).Found);
        handler.Wanted = "newer-secret";
        var unreadable = await Assert.ThrowsAsync<ConsulException>(() => consul.Kv.GetAsync("k", default, None));
        Assert.Contains(file, unreadable.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_unreachable_agent_is_reported_with_its_address()
    {
        using var closed = new HeldPort();
        var address = $"127.0.0.1:{closed.Port}";
        using var consul = new ConsulClient(new ConsulOptions { Address = address }, null, TimeProvider.System);
        var error = await Assert.ThrowsAsync<ConsulException>(() => consul.Status.LeaderAsync(None));
        Assert.Equal(ConsulFault.Unreachable, error.Fault);
        Assert.Contains(address, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_unix_socket_is_an_address_too()
    {
        var path = Path.Combine(System.IO.Directory.CreateTempSubdirectory("mp").FullName, "s");
        using var listener = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        listener.Bind(new UnixDomainSocketEndPoint(path));
        listener.Listen();
        using var consul = new ConsulClient(new ConsulOptions { Address = "unix://" + path }, null, TimeProvider.System);
        var asked = consul.Status.LeaderAsync(None);
        using var accepted = await listener.AcceptAsync();
        await accepted.ReceiveAsync(new byte[4096]);
        await accepted.SendAsync("HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\n\"a:1\""u8.ToArray());
        Assert.Equal("a:1", await asked);
    }

    private static ConsulClient Client(Func<string, (int Status, string Body)> answer) =>
        new(new ConsulOptions { Address = "consul.test:8500" }, new AnsweringHandler(answer), TimeProvider.System);

    // A web server in Consul's place. It sends none of Consul's headers.
    private sealed class ForeignHandler(int status, string body) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            Task.FromResult(new HttpResponseMessage((HttpStatusCode)status) { Content = new StringContent(body) });
    }

    private sealed class TxnRecorder : HttpMessageHandler
    {
        public List<JsonNode> Operations { get; } = [];

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            Operations.AddRange(JsonNode.Parse(await request.Content!.ReadAsStringAsync(cancellationToken))!.AsArray().Select(one => one!["KV"]!));
            return new(HttpStatusCode.OK) { Content = new StringContent("""{"Results":[]}""") };
        }
    }

    private sealed class TokenHandler(string wanted) : HttpMessageHandler
    {
        public string Wanted { get; set; } = wanted;

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            Task.FromResult(
                new HttpResponseMessage(request.Headers.GetValues("X-Consul-Token").Single() == Wanted ? HttpStatusCode.NotFound : HttpStatusCode.Forbidden)
                {
                    Headers = { { "X-Consul-Index", "1" } },
                });
    }
}
