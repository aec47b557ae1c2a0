using System.Threading.Channels;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace MailProxy.Hosting.Api;

/// <summary>Sends what a command prints as server-sent events, while the command runs. The last event has the exit code.</summary>
internal static class EventStream
{
    public const string ContentType = "text/event-stream";

    /// <param name="isJson">True if each line of the output is a JSON object, which is then not quoted as a JSON string.</param>
    /// <param name="run">Runs the command with its standard output and error, and returns the exit code.</param>
    public static async Task SendAsync(HttpContext context, bool isJson, Func<TextWriter, TextWriter, Task<int>> run)
    {
        context.Features.Get<IHttpResponseBodyFeature>()?.DisableBuffering();
        context.Response.ContentType = ContentType;
        context.Response.Headers.CacheControl = "no-store";

        // The headers are sent at once, so that the client knows that the request is running, even if no output comes for minutes.
        await context.Response.Body.FlushAsync();
        var events = Channel.CreateUnbounded<(string Name, string Text)>();
        var running = RunAsync(run, events.Writer);
        await foreach (var (name, text) in events.Reader.ReadAllAsync())
        {
            var data = name == AdminCommandEvents.Exit ? text : isJson && name == AdminCommandEvents.Out ? text.TrimEnd() : JsonSerializer.Serialize(text);
            if (!context.RequestAborted.IsCancellationRequested)
            {
                await context.Response.WriteAsync($"event: {name}\ndata: {data}\n\n", CancellationToken.None);
            }
        }

        await running;
    }

    private static async Task RunAsync(Func<TextWriter, TextWriter, Task<int>> run, ChannelWriter<(string, string)> events)
    {
        var exit = 1;
        await using var output = new EventWriter(text => events.TryWrite((AdminCommandEvents.Out, text)));
        await using var errors = new EventWriter(text => events.TryWrite((AdminCommandEvents.Error, text)));
        try
        {
            exit = await run(output, errors);
        }
        finally
        {
            output.Flush();
            errors.Flush();
            events.TryWrite((AdminCommandEvents.Exit, exit.ToString(CultureInfo.InvariantCulture)));
            events.Complete();
        }
    }
}
