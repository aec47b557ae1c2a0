namespace MailProxy.Http;

internal static class ClientEndPoints
{
    /// <summary>Returns null if the connection has no IP address.</summary>
    public static IPEndPoint? Client(this HttpContext context) =>
        context.Connection.RemoteIpAddress is { } address ? new IPEndPoint(address, context.Connection.RemotePort) : null;
}
