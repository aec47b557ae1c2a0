using System.Net;
using System.Text.Json;
using MailProxy.Testing;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;

namespace MailProxy.Http.Tests;

/// <summary>An HTTP store with mutual TLS. Its answer describes the request.</summary>
internal sealed class TestStore : IAsyncDisposable
{
    private readonly WebApplication _application;
    private ListenOptions? _listen;
    private int _requests;

    private TestStore(string id, TestAuthority authority)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrel(kestrel =>
        {
            kestrel.ResponseHeaderEncodingSelector = _ => System.Text.Encoding.UTF8;
            kestrel.Listen(IPAddress.Loopback, 0, listen =>
            {
                _listen = listen;
                listen.UseHttps(new HttpsConnectionAdapterOptions
                {
                    ServerCertificate = authority.Server(),
                    ClientCertificateMode = ClientCertificateMode.RequireCertificate,
                    ClientCertificateValidation = (certificate, _, _) => certificate.Issuer == authority.Issuer.Root.Subject,
                });
            });
        });
        _application = builder.Build();
        _application.Run(async context =>
        {
            Interlocked.Increment(ref _requests);
            context.Response.Headers.SetCookie = "session=1";
            if (context.Request.Path == "/v1/wait")
            {
                Waiting.TrySetResult();
                await new TaskCompletionSource().Task.WaitAsync(context.RequestAborted);
            }

            if (context.Request.Path == "/v1/halves")
            {
                await context.Response.WriteAsync("first ");
                await Waiting.Task.WaitAsync(context.RequestAborted);
                await context.Response.WriteAsync("second");
                return;
            }

            if (context.Request.Path == "/v1/full")
            {
                // The store refuses the body before it has read it, and closes the connection.
                context.Response.StatusCode = StatusCodes.Status507InsufficientStorage;
                context.Response.Headers.Connection = "close";
                await context.Response.WriteAsync("no space");
                return;
            }

            if (context.Request.Query["redirect"] is [{ } target])
            {
                context.Response.Redirect(target);
                return;
            }

            context.Response.Headers.ContentDisposition = "attachment; filename=\"Übung.pdf\"";
            if (context.Request.Path == "/v1/refused")
            {
                context.Response.StatusCode = StatusCodes.Status401Unauthorized;
                context.Response.Headers.WWWAuthenticate = "Bearer error=\"invalid_token\"";
                await context.Response.WriteAsync("the store's own words");
                return;
            }

            context.Response.Headers["X-Peer"] = context.Connection.RemoteIpAddress!.ToString();
            var certificate = await context.Connection.GetClientCertificateAsync();
            var answer = new Answer(
                id,
                certificate!.Subject,
                context.Request.Path + context.Request.QueryString,
                context.Request.Headers.ToDictionary(header => header.Key, header => header.Value.ToString(), StringComparer.OrdinalIgnoreCase),
                await new StreamReader(context.Request.Body).ReadToEndAsync(),
                context.Features.Get<IHttpRequestFeature>()!.RawTarget);
            await context.Response.WriteAsync(JsonSerializer.Serialize(answer));
        });
    }

    /// <summary>Completes when a request for <c>/v1/wait</c> has come. The store never answers that request.</summary>
    public TaskCompletionSource Waiting { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public int Requests => Volatile.Read(ref _requests);

    public IPEndPoint EndPoint => _listen!.IPEndPoint!;

    public static async Task<TestStore> StartAsync(string id, TestAuthority authority)
    {
        var store = new TestStore(id, authority);
        await store._application.StartAsync();
        return store;
    }

    public async ValueTask DisposeAsync()
    {
        await _application.StopAsync();
        await _application.DisposeAsync();
    }

    /// <summary>A request as the store received it.</summary>
    internal sealed record Answer(string Store, string Client, string Path, Dictionary<string, string> Headers, string Body, string RawTarget);
}
