using System.Text.RegularExpressions;
using MailProxy.Hosting.Admin;
using MailProxy.Moves;
using MailProxy.Operations;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Examples;

/// <summary>The answers below <c>/api/v1</c>.</summary>
public sealed class ApiExampleTests(SampleServer server) : IClassFixture<SampleServer>
{
    private const string Folder = "api";
    private const string CommandRoute = "POST /api/v1/commands";
    private const string DocumentRoute = "GET /api/v1/openapi.json";

    private static readonly Dictionary<string, string> Parameters = new()
    {
        ["address"] = "192.0.2.21",
        ["domain"] = "example.org",
        ["from"] = "store-1",
        ["confirm"] = "alice@example.org",
        ["id"] = "1",
        ["job"] = "1",
        ["node"] = "proxy-1",
        ["older-than"] = "7d",
        ["part"] = "ali",
        ["range"] = "0-99",
        ["server"] = "mail-1",
        ["store"] = "store-1",
        ["to"] = "alice@example.org",
        ["user"] = "alice@example.org",
    };

    public static TheoryData<string> Commands => [.. Names];

    private static IEnumerable<string> Names =>
        OperationTable.All.Where(operation => operation.Routes.Count > 0).Select(operation => operation.Command);

    [Theory]
    [MemberData(nameof(Commands))]
    public async Task The_routes_of_an_operation_answer_as_in_their_example(string name)
    {
        var operation = OperationTable.All.Single(one => one.Command == name);
        var example = new Example(Folder, name);
        foreach (var sample in Sample.Both)
        {
            example.Begin(sample);
            foreach (var route in operation.Routes)
            {
                await AskAsync(example, operation, route, sample);
            }
        }

        await example.VerifyAsync();
    }

    [Fact]
    public async Task A_command_line_is_answered_as_in_its_example()
    {
        var example = new Example(Folder, "commands");
        AnswerWith(Sample.Full, []);
        await server.AskAsync(example, CommandRoute, body: """{"arguments":["user","find","ali","--json"]}""");
        await server.AskAsync(example, CommandRoute, body: """{"arguments":["stores","suggest"]}""");
        await server.AskAsync(example, CommandRoute, body: """{"arguments":["dev"]}""");
        await server.AskAsync(example, CommandRoute, body: "{}");
        await example.VerifyAsync();
    }

    [Fact]
    public async Task Errors_are_answered_as_in_their_example()
    {
        const string Move = "POST /api/v1/users/alice@example.org/move?store=store-1";
        var example = new Example(Folder, "errors");
        example.Begin("Without a token");
        await server.AskAsync(example, Move, token: null);

        example.Begin("With the read-only token");
        await server.AskAsync(example, Move, SampleServer.ReadToken);
        await server.AskAsync(example, Move, SampleServer.ReadToken, wantsEvents: true);

        example.Begin("Wrong requests");
        await server.AskAsync(example, "GET /api/v1/users");
        await server.AskAsync(example, "GET /api/v1/status?colour=red");
        await server.AskAsync(example, "GET /api/v1/nothing");
        await server.AskAsync(example, "DELETE /api/v1/status");

        foreach (var isUsage in new[] { true, false })
        {
            example.Begin(isUsage ? "The operation finds the request wrong" : "The operation fails");
            server.Run = (_, _) => Task.FromException<Answer>(new OperationException("text") { IsUsage = isUsage });
            await server.AskAsync(example, Move);
            await server.AskAsync(example, Move, wantsEvents: true);
        }

        example.Begin("A move reports that it has failed");
        server.Run = (_, caller) =>
        {
            caller.Report(new MailProxy.Operations.Moving.MoveAnswer(new MoveProblem(Done: false, "text"), "text"));
            return Task.FromResult<Answer>(new Ended(IsDone: false));
        };
        await server.AskAsync(example, Move);
        await server.AskAsync(example, Move, wantsEvents: true);
        await example.VerifyAsync();
    }

    // This example also has all parameters, and all values of each enumeration.
    [Fact]
    public async Task The_description_of_the_api_is_as_in_its_example()
    {
        var example = new Example(Folder, "openapi");
        await server.AskAsync(example, DocumentRoute);
        await example.VerifyAsync();
    }

    [Fact]
    public void Each_route_has_an_example_and_each_example_a_route()
    {
        var shown = OperationTable.All.SelectMany(operation => operation.Routes)
            .Select(route => $"{route.Method} {OperatorApi.Root}{route.Path}").Concat([CommandRoute, $"{CommandRoute}/{{job}}", DocumentRoute]);

        Assert.Equal(shown.Order(), server.RoutesBelow("/api/").Order());
        Example.AssertNoOthers(Folder, [.. Names, "commands", "errors", "openapi"]);
    }

    private static string RequestOf(ApiRoute route)
    {
        var path = Regex.Replace(route.Path, @"\{(\w+)\}", placeholder => Parameters[placeholder.Groups[1].Value]);

        // These routes need any one of their options.
        var needed = route.Path is "/trace" or "/mail" or "/set-aside/delete" ? route.Options.Take(1) : route.Needs;
        var query = string.Join('&', needed.Select(name => $"{name}={Parameters[name]}"));
        return $"{route.Method} {OperatorApi.Root}{path}?{query}".TrimEnd('?');
    }

    private async Task AskAsync(Example example, Operation operation, ApiRoute route, Sample sample)
    {
        async Task AskOnceAsync(IEnumerable<Type> reports, bool wantsEvents)
        {
            AnswerWith(sample, reports);
            var status = await server.AskAsync(example, RequestOf(route), wantsEvents: wantsEvents);

            // A full sample names a silent proxy or a problem, so a change counts as failed.
            var mayFail = sample == Sample.Full && operation.Effect == Effect.Changes;
            Assert.True(status == 200 || (mayFail && status is 202 or 409), $"{RequestOf(route)}: {status}");
        }

        if (route.Returns.Count == 0)
        {
            await AskOnceAsync(route.Reports, wantsEvents: false);
        }

        foreach (var last in route.Returns)
        {
            await AskOnceAsync([last], wantsEvents: false);
        }

        if (operation.TellsProgress && !route.IsLive)
        {
            await AskOnceAsync(route.Reports.Union(route.Returns), wantsEvents: true);
        }
    }

    private void AnswerWith(Sample sample, IEnumerable<Type> reports) =>
        server.Run = (request, caller) => SampleRun.RunAsync(OperationTable.For(request), sample, reports, caller.Report);
}
