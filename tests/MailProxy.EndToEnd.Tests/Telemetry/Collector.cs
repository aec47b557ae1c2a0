using System.Collections.Concurrent;
using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace MailProxy.EndToEnd.Tests.Telemetry;

/// <summary>
/// An OpenTelemetry collector for tests. It accepts traces and metrics by gRPC or HTTP. Like a real collector, it refuses all other requests.
/// The numbers of fields are those of opentelemetry-proto's trace.proto and metrics.proto.
/// </summary>
internal sealed class Collector : IAsyncDisposable
{
    private const string GrpcPath = "/opentelemetry.proto.collector.";

    private readonly WebApplication _application;

    private Collector(bool isGrpc)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel =>
            kestrel.Listen(IPAddress.Loopback, 0, listen => listen.Protocols = isGrpc ? HttpProtocols.Http2 : HttpProtocols.Http1));
        _application = builder.Build();
        _application.Run(context => isGrpc ? TakeGrpcAsync(context) : TakeAsync(context));
    }

    public Uri Url => new(_application.Urls.Single());

    /// <summary>The spans received so far, with their trace id, span id and parent id in hex.</summary>
    public ConcurrentQueue<(string Trace, string Id, string Parent, string Name)> Spans { get; } = new();

    public ConcurrentDictionary<string, bool> Metrics { get; } = new();

    /// <summary>The header X-Key of the last request.</summary>
    public string? Key { get; private set; }

    public static async Task<Collector> StartAsync(bool isGrpc)
    {
        var collector = new Collector(isGrpc);
        await collector._application.StartAsync();
        return collector;
    }

    public ValueTask DisposeAsync() => _application.DisposeAsync();

    private async Task TakeAsync(HttpContext context)
    {
        if (context.Request.ContentType != "application/x-protobuf" || context.Request.Method != "POST" || context.Request.Path.Value is not ("/v1/traces" or "/v1/metrics"))
        {
            context.Response.StatusCode = StatusCodes.Status404NotFound;
            return;
        }

        Keep(context, context.Request.Path == "/v1/traces", new WireFormat(await BodyOfAsync(context)));
        context.Response.ContentType = "application/x-protobuf";
    }

    private async Task TakeGrpcAsync(HttpContext context)
    {
        // A gRPC message has a prefix of five octets: the compression flag and the length.
        var body = await BodyOfAsync(context);
        var isTrace = context.Request.Path == GrpcPath + "trace.v1.TraceService/Export";
        var isKnown = isTrace || context.Request.Path == GrpcPath + "metrics.v1.MetricsService/Export";
        if (isKnown)
        {
            Keep(context, isTrace, new WireFormat(body[5..]));
        }

        context.Response.ContentType = "application/grpc";
        await context.Response.Body.WriteAsync(new byte[5]);

        // https://grpc.github.io/grpc/core/md_doc_statuscodes.html: OK and UNIMPLEMENTED
        context.Response.AppendTrailer("grpc-status", isKnown ? "0" : "12");
    }

    private static async Task<ReadOnlyMemory<byte>> BodyOfAsync(HttpContext context)
    {
        using var body = new MemoryStream();
        await context.Request.Body.CopyToAsync(body);
        return body.ToArray();
    }

    private void Keep(HttpContext context, bool isTrace, WireFormat request)
    {
        Key = context.Request.Headers["X-Key"];
        foreach (var item in request.Messages(1).SelectMany(resource => resource.Messages(2)).SelectMany(scope => scope.Messages(2)))
        {
            if (isTrace)
            {
                Spans.Enqueue((item.Hex(1), item.Hex(2), item.Hex(4), item.Text(5)));
            }
            else
            {
                Metrics[item.Text(1)] = true;
            }
        }
    }
}
