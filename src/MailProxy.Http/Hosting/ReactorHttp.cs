using MailProxy.Transport.Connections;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace MailProxy.Http.Hosting;

/// <summary>
/// Lets Kestrel serve connections of the proxy's own socket transport. The transport binds each connection to one thread, so a request needs no thread switch.
/// </summary>
internal static class ReactorHttp
{
    /// <summary>
    /// Adapts each connection to what Kestrel expects, and starts serving the connection on its home thread: the thread that the transport has chosen for it.
    /// </summary>
    public static void UseHomeThread(this ListenOptions listen) => listen.Use(next => async connection =>
    {
        var ended = CancellationTokenSource.CreateLinkedTokenSource(connection.ConnectionClosed);
        connection.ConnectionClosed = ended.Token;
        connection.Transport = new ConnectionPipes(new RequestReader(connection.Transport.Input, ended), new ResponseWriter(connection.Transport.Output));
        await connection.ReturnHomeAsync();
        await next(connection);
    });
}
