using System.Globalization;
using System.Net;
using MailProxy.Store.Access;
using MailProxy.Store.Engine;
using MailProxy.Store.Http;
using MailProxy.Store.Moves;
using Microsoft.Extensions.Logging.Abstractions;

namespace MailProxy.Store.KillTarget;

/// <summary>A store that takes part in moves until it is killed.</summary>
public static class MoveNodeProgram
{
    /// <summary>Writes <c>port N</c> when it is ready.</summary>
    public static async Task RunAsync(string data, string id, int port)
    {
        await using var engine = await StoreEngine.OpenAsync(
            new StoreOptions { Data = data }, new NoAnalyzer(), NullLogger.Instance, TimeProvider.System, CancellationToken.None);
        await using var moves = new StoreMoves(engine, new MoveOptions(), id, () => new HttpClient(), NullLogger.Instance, TimeProvider.System);
        await using var server = new StoreHttpServer(
            new IPEndPoint(IPAddress.Loopback, port), id, engine, new StoreAccess(new AccessOptions { AllowClearText = true }), null,
            NullLoggerFactory.Instance, moves);
        await server.StartAsync(CancellationToken.None);
        Console.Out.WriteLine(string.Create(CultureInfo.InvariantCulture, $"port {server.Port}"));
        await Console.Out.FlushAsync();
        while (await Console.In.ReadLineAsync() is not null)
        {
            // Only the end of the input matters.
        }
    }
}
