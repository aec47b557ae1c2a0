using System.Text.RegularExpressions;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Examples;

/// <summary>The answers of a single proxy, below <c>/v1</c>. Nodes of other versions read them.</summary>
public sealed class ProxyExampleTests(SampleServer server) : IClassFixture<SampleServer>
{
    private const string Folder = "proxy";
    private const string NeedlessPins = "POST /v1/pins/needless";

    private static readonly Dictionary<string, string> Queries = new()
    {
        ["GET /v1/trace"] = "?user=alice@example.org",
        ["GET /v1/user"] = "?name=alice@example.org",
        ["POST /v1/flush"] = "?user=alice@example.org",
        ["POST /v1/lock"] = "?user=alice@example.org",
        ["POST /v1/sessions/kick"] = "?user=alice@example.org",
        ["POST /v1/unblock"] = "?user=alice@example.org",
        ["POST /v1/unlock"] = "?user=alice@example.org",
    };

    private static readonly Dictionary<string, string> Bodies = new()
    {
        [NeedlessPins] = """{"pins":{"alice@example.org":"store-1"}}""",
        ["POST /v1/audit"] = """{"operator":"ann@proxy-1","command":"user lock alice@example.org","result":"done"}""",
        ["POST /v1/directory"] = """{"names":["alice@example.org"]}""",
        ["POST /v1/users/states"] = """{"names":["alice@example.org"]}""",
    };

    public static TheoryData<string> Routes => [.. Names];

    private static IEnumerable<string> Names => SampleServer.ProxyRows.Select(row => $"{row}");

    [Theory]
    [MemberData(nameof(Routes))]
    public async Task A_route_answers_as_in_its_example(string route)
    {
        var example = new Example(Folder, route);
        var body = Bodies.GetValueOrDefault(route);
        server.Node.UsesAcme = true;
        foreach (var sample in Sample.Both)
        {
            example.Begin(sample);
            server.Node.Sample = sample;
            Assert.Equal(200, await server.AskAsync(example, route + Queries.GetValueOrDefault(route), body: body));
        }

        await example.VerifyAsync();
    }

    [Fact]
    public async Task Errors_are_answered_as_in_their_example()
    {
        var example = new Example(Folder, "errors");
        example.Begin("Without a token");
        await server.AskAsync(example, "GET /v1/node", token: null);

        example.Begin("With the read-only token");
        await server.AskAsync(example, "POST /v1/drain", SampleServer.ReadToken);

        example.Begin("Wrong requests");
        await server.AskAsync(example, "POST /v1/flush");
        await server.AskAsync(example, "GET /v1/trace");
        await server.AskAsync(example, NeedlessPins, body: "[]");
        await server.AskAsync(example, "GET /v1/nothing");

        example.Begin("The proxy cannot do it");
        server.Node.UsesAcme = false;
        await server.AskAsync(example, "POST /v1/certificates/renew");
        await example.VerifyAsync();
    }

    [Fact]
    public void Each_route_has_an_example_and_each_example_a_route()
    {
        Assert.Equal(Names.Order(), server.RoutesBelow("/v1/").Order());
        Example.AssertNoOthers(Folder, [.. Names, "errors"]);
    }

    // The examples are made from the table, so such a route would have none.
    [Fact]
    public void No_route_is_mapped_without_a_row_in_the_table()
    {
        string[] projects = ["MailProxy", "MailProxy.Http", "MailProxy.Operations"];
        var files = projects.SelectMany(
            project => System.IO.Directory.GetFiles(ShippedFile.Path("src", project), "*.cs", SearchOption.AllDirectories));

        Assert.DoesNotContain(files, file => Regex.IsMatch(File.ReadAllText(file), @"\.Map\w*\(\s*\$?""/v1/"));
    }
}
