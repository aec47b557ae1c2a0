using System.Net.Sockets;

namespace MailProxy.MoveApi;

/// <summary>Tells whether an exception comes from a failed request to a store or from a bug.</summary>
public static class RequestFaults
{
    /// <summary>True if an exception means that an HTTP request got no valid answer in time. False if the caller cancelled the request.</summary>
    public static bool IsFailedRequest(Exception exception, CancellationToken cancellationToken) =>
        exception is HttpRequestException or SocketException or IOException or JsonException
            || (exception is OperationCanceledException && !cancellationToken.IsCancellationRequested);
}
