using System.Threading.Channels;
using Microsoft.AspNetCore.Http.Features;

namespace MailProxy.Operations.Admin;

/// <summary>Sends what a command prints as server-sent events, while the command runs. The last event has the exit code.</summary>
internal static class EventStream
{
    public const string ContentType = "text/event-stream";

    /// <param name="isJson">True if each line of the output is a JSON object, which is then not quoted as a JSON string.</param>
    public static async Task SendAsync(HttpContext context, bool isJson, EventProducer run)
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
            var isText = name == AdminCommandEvents.Error || (name == AdminCommandEvents.Out && !isJson);
            var data = isText ? JsonSerializer.Serialize(text) : text.TrimEnd();
            if (!context.RequestAborted.IsCancellationRequested)
            {
                await context.Response.WriteAsync($"event: {name}\ndata: {data}\n\n", CancellationToken.None);
            }
        }

        await running;
    }

    private static async Task RunAsync(EventProducer run, ChannelWriter<(string, string)> events)
    {
        var exit = 1;
        await using var output = new EventWriter(text => events.TryWrite((AdminCommandEvents.Out, text)));
        await using var errors = new EventWriter(text => events.TryWrite((AdminCommandEvents.Error, text)));
        try
        {
            exit = await run(output, errors, (name, json) => events.TryWrite((name, json)));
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

/// <summary>Runs a command with its standard output and error, and returns the exit code.</summary>
/// <param name="send">Sends another event, by its name and its JSON.</param>
internal delegate Task<int> EventProducer(TextWriter output, TextWriter errors, Action<string, string> send);
