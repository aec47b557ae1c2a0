using System.Buffers.Text;
using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using MailProxy.Testing;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace MailProxy.EndToEnd.Tests.Certificates;

/// <summary>
/// Adds renewal information (RFC 9773) to Pebble 2.4, which lacks it. All other requests go to Pebble. It knows only certificates that were downloaded
/// through it, and lets only one order replace each.
/// </summary>
internal sealed class AdvisingCa : IAsyncDisposable
{
    private const string InfoPath = "/renewal-info";

    private readonly int _port = HeldPort.Take();
    private readonly ConcurrentQueue<string> _issued = new();
    private readonly ConcurrentDictionary<string, bool> _replaced = new();
    private readonly Uri _pebble;
    private readonly HttpClient _http;
    private readonly WebApplication _server;

    public AdvisingCa(Pebble pebble, OpenSslFolder files)
    {
        _pebble = new Uri(pebble.Url);
        var trust = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        trust.CustomTrustStore.ImportFromPemFile(files.File("ca.crt"));
        _http = new HttpClient(new SocketsHttpHandler { UseProxy = false, SslOptions = { CertificateChainPolicy = trust } });
        var own = X509Certificate2.CreateFromPemFile(files.File("pebble.crt"), files.File("pebble.key"));
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, _port, listen => listen.UseHttps(own)));
        _server = builder.Build();
        _server.Run(AnswerAsync);
    }

    public string Url => $"https://localhost:{_port}/dir";

    /// <summary>The renewal information for all certificates.</summary>
    public string Info { get; set; } = "";

    /// <summary>The identifiers of the certificates, oldest first.</summary>
    public IReadOnlyList<string> Issued => [.. _issued];

    /// <summary>The field "replaces" of each order that Pebble has accepted; null for an order without it.</summary>
    public ConcurrentQueue<string?> Orders { get; } = new();

    public Task StartAsync() => _server.StartAsync();

    /// <summary>Acts as if an interrupted order had named the latest certificate.</summary>
    public void MarkReplaced() => _replaced[Issued[^1]] = true;

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        _http.Dispose();
    }

    private static Task RefuseAsync(HttpContext context, int status, string type)
    {
        (context.Response.StatusCode, context.Response.ContentType) = (status, "application/problem+json");
        return context.Response.WriteAsync($$"""{ "type": "urn:ietf:params:acme:error:{{type}}", "detail": "{{type}}" }""");
    }

    private async Task AnswerAsync(HttpContext context)
    {
        if (context.Request.Path.StartsWithSegments(InfoPath, StringComparison.Ordinal, out var rest))
        {
            context.Response.Headers.RetryAfter = "21600";
            await (context.Request.Method == "GET" && _issued.Contains(rest.Value![1..]) ? context.Response.WriteAsync(Info) : RefuseAsync(context, 404, "malformed"));
            return;
        }

        using var reader = new StreamReader(context.Request.Body);
        var body = await reader.ReadToEndAsync();
        var isOrder = context.Request.Path == "/order-plz";
        var replaces = isOrder ? (string?)JsonNode.Parse(Base64Url.DecodeFromChars((string)JsonNode.Parse(body)!["payload"]!))!["replaces"] : null;
        if (replaces is not null && (!_issued.Contains(replaces) || _replaced.ContainsKey(replaces)))
        {
            await (_issued.Contains(replaces) ? RefuseAsync(context, 409, "alreadyReplaced") : RefuseAsync(context, 400, "malformed"));
            return;
        }

        var text = await ForwardAsync(context, body);
        if (isOrder && context.Response.StatusCode == StatusCodes.Status201Created)
        {
            Orders.Enqueue(replaces);
            _replaced[replaces ?? ""] = true;
        }

        await context.Response.WriteAsync(Amend(context.Request.Path, text));
    }

    // Pebble makes its URLs from the Host header, so they lead to this server.
    private async Task<string> ForwardAsync(HttpContext context, string body)
    {
        using var request = new HttpRequestMessage(new HttpMethod(context.Request.Method), new Uri(_pebble, context.Request.Path.Value));
        request.Headers.Host = context.Request.Host.Value;
        request.Headers.Add("User-Agent", context.Request.Headers.UserAgent.ToString());
        request.Content = body.Length == 0 ? null : new StringContent(body, System.Net.Http.Headers.MediaTypeHeaderValue.Parse(context.Request.ContentType!));
        using var response = await _http.SendAsync(request);
        context.Response.StatusCode = (int)response.StatusCode;
        foreach (var (name, values) in response.Headers.Where(header => header.Key is "Replay-Nonce" or "Location"))
        {
            context.Response.Headers[name] = values.First();
        }

        return await response.Content.ReadAsStringAsync();
    }

    private string Amend(string path, string text)
    {
        if (text.StartsWith("-----BEGIN CERTIFICATE", StringComparison.Ordinal))
        {
            // The extension's value is a SEQUENCE with the key's identifier alone, behind two headers of two octets each.
            using var issued = X509Certificate2.CreateFromPem(text);
            _issued.Enqueue($"{Base64Url.EncodeToString(issued.Extensions["2.5.29.35"]!.RawData.AsSpan(4))}.{Base64Url.EncodeToString(Convert.FromHexString(issued.SerialNumber))}");
        }

        return path == "/dir" ? $$"""{ "renewalInfo": "https://localhost:{{_port}}{{InfoPath}}", {{text.TrimStart()[1..]}}""" : text;
    }
}
