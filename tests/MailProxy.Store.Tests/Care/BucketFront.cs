using System.Collections.Concurrent;
using System.Net;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace MailProxy.Store.Tests.Care;

/// <summary>A web server in front of an S3 service. It refuses some requests, and passes the others on.</summary>
internal sealed class BucketFront : IAsyncDisposable
{
    /// <summary>In place of a status: the connection is reset.</summary>
    public const int Reset = -1;

    private readonly HttpClient _http = new();
    private readonly WebApplication _app;
    private readonly string _service;

    public BucketFront(string service)
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        (_app, _service) = (builder.Build(), service);
        _app.Run(AnswerAsync);
    }

    public string Url => _app.Urls.Single();

    /// <summary>Returns the status with which a request is refused, or null.</summary>
    public Func<BucketRequest, int?> Judge { get; set; } = _ => null;

    /// <summary>Replaces a text in the service's answers by one of the same length.</summary>
    public (string Old, string New)? Edit { get; set; }

    public ConcurrentQueue<BucketRequest> Refused { get; } = new();

    public Task StartAsync() => _app.StartAsync();

    public async ValueTask DisposeAsync()
    {
        await _app.DisposeAsync();
        _http.Dispose();
    }

    private async Task AnswerAsync(HttpContext context)
    {
        using var body = new MemoryStream();
        await context.Request.Body.CopyToAsync(body);
        var request = new BucketRequest(
            context.Request.Method, context.Features.Get<IHttpRequestFeature>()!.RawTarget, Encoding.Latin1.GetString(body.ToArray()));

        // S3 demands the checksum for buckets with Object Lock. MinIO does not always.
        if ((request.Method == "PUT" && !context.Request.Headers.ContainsKey("Content-MD5") ? 400 : Judge(request)) is { } status)
        {
            Refused.Enqueue(request);
            if (status == Reset)
            {
                context.Abort();
                return;
            }

            context.Response.StatusCode = status;
            await context.Response.WriteAsync($"<html><body><h1>{status}</h1><hr></body></html>");
            return;
        }

        using var onward = new HttpRequestMessage(
            new(request.Method), new Uri(_service + request.Target, new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true }));
        onward.Content = request.Method == "PUT" ? new ByteArrayContent(body.ToArray()) : null;
        foreach (var (name, values) in context.Request.Headers)
        {
            _ = onward.Headers.TryAddWithoutValidation(name, values.ToString())
                || onward.Content?.Headers.TryAddWithoutValidation(name, values.ToString()) is true;
        }

        using var answer = await _http.SendAsync(onward);
        context.Response.StatusCode = (int)answer.StatusCode;
        foreach (var (name, values) in answer.Headers.NonValidated.Concat(answer.Content.Headers.NonValidated).Where(one => one.Key != "Transfer-Encoding"))
        {
            context.Response.Headers[name] = values.ToString();
        }

        if (await answer.Content.ReadAsByteArrayAsync() is { Length: > 0 } content)
        {
            if (Edit is var (old, replacement))
            {
                content = Encoding.Latin1.GetBytes(Encoding.Latin1.GetString(content).Replace(old, replacement, StringComparison.Ordinal));
            }

            await context.Response.Body.WriteAsync(content);
        }
    }
}

internal sealed record BucketRequest(string Method, string Target, string Body);
