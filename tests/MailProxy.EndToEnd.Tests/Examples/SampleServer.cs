using System.Net;
using System.Reflection;
using System.Text;
using MailProxy.Hosting;
using MailProxy.Hosting.Admin;
using MailProxy.Operations;
using MailProxy.Operations.Admin;
using MailProxy.Operations.Admin.SingleProxy;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Examples;

/// <summary>The real listener of the admin API with its routes. A test says what the operations behind them return.</summary>
public sealed class SampleServer : IAsyncLifetime
{
    internal const string ReadToken = "token-that-only-looks";
    private const string Token = "token-of-an-operator";

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private AdminServer _server = null!;
    private IEndpointRouteBuilder _routes = null!;

    /// <summary>The rows of <see cref="ProxyRequests"/>. The text of each is its method and path.</summary>
    internal static IEnumerable<object> ProxyRows =>
        typeof(ProxyRequests).GetFields(BindingFlags.Public | BindingFlags.Static).Select(row => row.GetValue(null)!);

    internal SampleNode Node { get; } = new();

    internal Func<Request, ApiCaller, Task<Answer>> Run { get; set; } = null!;

    public async ValueTask InitializeAsync()
    {
        var token = AdminToken.Of(Token);
        var readToken = AdminToken.Of(ReadToken);
        var signIn = new ConsoleSignIn(() => token, () => readToken, TimeProvider.System);
        var api = new AdminExtension(
            () => readToken, IsOpen: false, signIn, OperatorApi.AddDocument, MapOperations, _ => Task.CompletedTask);
        _server = new AdminServer(
            new(IPAddress.Loopback, 0), () => token, tls: null, MapProxyRequests, NullLoggerFactory.Instance, api);
        await _server.StartAsync(CancellationToken.None);
    }

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        await _server.DisposeAsync();
    }

    /// <summary>Returns the routes that the listener serves, as in <c>GET /v1/node</c>.</summary>
    internal IEnumerable<string> RoutesBelow(string prefix) =>
        from endpoint in _routes.DataSources.SelectMany(source => source.Endpoints).OfType<RouteEndpoint>()
        where endpoint.RoutePattern.RawText!.StartsWith(prefix, StringComparison.Ordinal)
        from method in endpoint.Metadata.GetRequiredMetadata<HttpMethodMetadata>().HttpMethods
        select $"{method} {endpoint.RoutePattern.RawText}";

    /// <summary>Sends a request such as <c>GET /v1/node</c>, adds its answer to the example, and returns the status.</summary>
    internal async Task<int> AskAsync(
        Example example, string line, string? token = Token, bool wantsEvents = false, string? body = null)
    {
        var words = line.Split(' ');
        using var request = new HttpRequestMessage(new(words[0]), $"http://{_server.EndPoint}{words[1]}");

        // The description of the API repeats this header, which would have the random port.
        request.Headers.Host = "localhost";
        if (token is not null)
        {
            request.Headers.Authorization = new("Bearer", token);
        }

        if (wantsEvents)
        {
            request.Headers.Accept.Add(new(EventStream.ContentType));
            line += $"\n> Accept: {EventStream.ContentType}";
        }

        if (body is not null)
        {
            request.Content = new StringContent(body, Encoding.UTF8, "application/json");
            line += $"\n> {body}";
        }

        using var response = await _http.SendAsync(request);
        var status = (int)response.StatusCode;
        var text = await response.Content.ReadAsStringAsync();
        text = text.Replace($"\"version\": \"{ProgramVersion.Text}\"", "\"version\": \"VERSION\"", StringComparison.Ordinal);
        example.Add(line, $"{status} {response.Content.Headers.ContentType}\n{text}".TrimEnd());
        return status;
    }

    private void MapOperations(WebApplication routes) =>
        new OperatorApi((request, caller, _) => Run(request, caller)).Map(routes);

    private void MapProxyRequests(WebApplication routes)
    {
        _routes = routes;
        new AdminEndpoints(Node, NullLogger.Instance).Map(routes);

        // The methods of WatchEndpoints need a running proxy, so its rows are served with samples in their place.
        var served = RoutesBelow("/v1/").ToHashSet();
        foreach (var row in ProxyRows.Where(row => !served.Contains($"{row}")))
        {
            var type = row.GetType();
            var withQuery = type.GenericTypeArguments.Length == 2 ? type : type.BaseType!;
            var serve = GetType().GetMethod(nameof(ServeSample), BindingFlags.NonPublic | BindingFlags.Instance)!;
            serve.MakeGenericMethod(withQuery.GenericTypeArguments).Invoke(this, [row]);
        }
    }

    private void ServeSample<TQuery, TAnswer>(ProxyRequest<TQuery, TAnswer> row)
        where TAnswer : class => _routes.Serve(row, (_, _) => Node.Sample.Of<TAnswer>());
}
