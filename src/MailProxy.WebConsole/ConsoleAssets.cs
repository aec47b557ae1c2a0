using System.Collections.Concurrent;
using System.IO.Compression;
using Microsoft.AspNetCore.Http;

namespace MailProxy.WebConsole;

/// <summary>Serves the scripts, styles and pictures of the console, which are resources of this assembly.</summary>
internal static class ConsoleAssets
{
    // The URLs change with each build, so browsers can safely cache the files for a year.
    private static readonly string Folder = $"console/assets/{typeof(ConsoleAssets).Module.ModuleVersionId:N}/";

    private static readonly ConcurrentDictionary<string, byte[]> Compressed = new(StringComparer.Ordinal);

    public const string Pattern = "/console/assets/{build}/{name}";

    public static string Url(string name) => Folder + name;

    public static async Task ServeAsync(HttpContext context)
    {
        var name = (string)context.Request.RouteValues["name"]!;
        if (typeof(ConsoleAssets).Assembly.GetManifestResourceInfo(name) is null)
        {
            context.Response.StatusCode = StatusCodes.Status404NotFound;
            return;
        }

        context.Response.ContentType = Path.GetExtension(name) switch
        {
            ".css" => "text/css; charset=utf-8",
            ".svg" => "image/svg+xml",
            _ => "text/javascript; charset=utf-8",
        };
        context.Response.Headers.CacheControl = "public, max-age=31536000, immutable";
        context.Response.Headers.Vary = "Accept-Encoding";
        if (context.Request.Headers.AcceptEncoding.ToString().Contains("br", StringComparison.Ordinal))
        {
            context.Response.Headers.ContentEncoding = "br";
            await context.Response.Body.WriteAsync(Compressed.GetOrAdd(name, Compress), context.RequestAborted);
            return;
        }

        await using var plain = Open(name);
        await plain.CopyToAsync(context.Response.Body, context.RequestAborted);
    }

    private static byte[] Compress(string name)
    {
        using var result = new MemoryStream();
        using (var brotli = new BrotliStream(result, CompressionLevel.Optimal))
        using (var plain = Open(name))
        {
            plain.CopyTo(brotli);
        }

        return result.ToArray();
    }

    private static Stream Open(string name) => typeof(ConsoleAssets).Assembly.GetManifestResourceStream(name)!;
}
