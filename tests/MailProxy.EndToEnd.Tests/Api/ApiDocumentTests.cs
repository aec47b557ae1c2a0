using MailProxy.EndToEnd.Tests.Moves;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using NSwag;
using NSwag.CodeGeneration.CSharp;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Api;

/// <summary>The API's description, as a generator of clients reads it.</summary>
[Collection(nameof(DevClusterCollection))]
public sealed class ApiDocumentTests(DevClusterFixture cluster)
{
    private const string Script = """
        using System.Linq;

        public static class Script
        {
            public static async System.Threading.Tasks.Task<string> Run(System.Net.Http.HttpClient http, string user)
            {
                var api = new Api.Client(http);
                var stores = await api.GetStoresAsync();
                var held = await api.PostUsersUserHoldAsync(user);
                var released = await api.PostUsersUserReleaseAsync(user);
                var moved = await api.PostUsersUserMoveAsync(user, "store-2");
                var route = await api.GetUsersUserRouteAsync(user);
                var jobs = await api.GetJobsAsync();
                var refusal = 0;
                try { await api.PostStoresStoreOfflineAsync("nosuch"); }
                catch (Api.ApiException<Api.AdminProblem> refused) { refusal = refused.Result.Status; }
                var job = jobs.Jobs.First(job => job.Command.Contains(user));
                return $"{stores.Stores.First().Id} {held.State} {released.State} {moved.Done} {route.First().Store} {job.State} {refusal}";
            }
        }
        """;

    private static readonly CancellationToken Stop = TestContext.Current.CancellationToken;

    [Fact]
    [Trait(Tier.Name, Tier.Slow)]
    public async Task A_generated_client_holds_and_moves_a_user()
    {
        using var http = Connect();
        var settings = new CSharpClientGeneratorSettings { UseBaseUrl = false, GenerateOptionalParameters = true };
        settings.CSharpGeneratorSettings.Namespace = "Api";
        var client = new CSharpClientGenerator(await ReadAsync(http), settings).GenerateFile();
        var libraries = ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator)
            .Where(file => Path.GetFileName(file).Split('.')[0] is "System" or "Newtonsoft" or "netstandard");
        using var program = new MemoryStream();
        var compiled = CSharpCompilation.Create(
            "Generated", new[] { client, Script }.Select(text => CSharpSyntaxTree.ParseText(text, cancellationToken: Stop)),
            libraries.Select(file => MetadataReference.CreateFromFile(file)), new(OutputKind.DynamicallyLinkedLibrary)).Emit(program, cancellationToken: Stop);
        Assert.Empty(compiled.Diagnostics.Where(said => said.Severity == DiagnosticSeverity.Error).Select(said => said.ToString()));

        var run = System.Reflection.Assembly.Load(program.ToArray()).GetType("Script")!.GetMethod("Run")!.CreateDelegate<Func<HttpClient, string, Task<string>>>();
        Assert.Equal("store-1 held active True store-2 done 409", await run(http, cluster.TakeUser("store-1")));
    }

    [Fact]
    public async Task Each_answer_has_the_described_type_and_no_other_field()
    {
        using var http = Connect();
        var document = await ReadAsync(http);
        foreach (var schema in document.Definitions.Values)
        {
            schema.AllowAdditionalProperties = false;
        }

        var user = cluster.TakeUser("store-1");
        using var session = await PlainClient.SelectAsync(cluster.Port(143), user);
        var looks = document.Operations.Where(one => one.Method == "get" && one.Operation.Responses["200"].Content.ContainsKey("application/json"));
        string[] changes = ["/users/{user}/hold", "/users/{user}/release", "/users/{user}/flush", "/users/{user}/unblock", "/users/{user}/move?store=store-2"];
        (string Method, string Path)[] requests =
        [
            .. looks.Select(one => (one.Method, one.Path.Replace("/preview", "/preview?store=store-2", StringComparison.Ordinal)
                + (one.Path == "/api/v1/users" ? "?part=example" : ""))),
            .. changes.Select(path => ("post", $"/api/v1{path}")), ("get", "/api/v1/jobs"),
            ("post", "/api/v1/stores/{store}/drain?dry-run=true"), ("post", "/api/v1/stores/{store}/online"), ("delete", "/api/v1/users/{user}/sessions"),
        ];
        foreach (var (method, path) in requests)
        {
            using var request = new HttpRequestMessage(
                new HttpMethod(method), path.Replace("{user}", user, StringComparison.Ordinal).Replace("{store}", "store-2", StringComparison.Ordinal));
            using var answer = await http.SendAsync(request, Stop);
            var text = await answer.Content.ReadAsStringAsync(Stop);
            var described = document.Paths[path.Split('?')[0]][method].Responses[answer.IsSuccessStatusCode ? "200" : "default"];
            var errors = described.Content[answer.Content.Headers.ContentType!.MediaType!].Schema.ActualSchema.Validate(text, NJsonSchema.SchemaType.OpenApi3);
            Assert.True(errors.Count == 0, $"{method} {path}: {string.Join('\n', errors)}\n{text}");

            // No store of this cluster has several servers.
            Assert.True(answer.IsSuccessStatusCode || path.Contains("/servers", StringComparison.Ordinal), $"{method} {path}: {text}");
        }
    }

    private static async Task<OpenApiDocument> ReadAsync(HttpClient http) =>
        await OpenApiDocument.FromJsonAsync(await http.GetStringAsync("/api/v1/openapi.json", Stop), Stop);

    private HttpClient Connect() => new() { BaseAddress = new Uri($"http://127.0.0.1:{cluster.Port(7083)}") };
}
