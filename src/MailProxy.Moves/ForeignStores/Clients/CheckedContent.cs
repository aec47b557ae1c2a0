using System.Net;

namespace MailProxy.Moves.ForeignStores.Clients;

/// <summary>A request's body that is sent only if a check passes once the connection is open.</summary>
/// <param name="check">Null for none.</param>
internal sealed class CheckedContent(byte[] body, LockCheck? check) : HttpContent
{
    protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) =>
        SerializeToStreamAsync(stream, context, CancellationToken.None);

    protected override async Task SerializeToStreamAsync(Stream stream, TransportContext? context, CancellationToken cancellationToken)
    {
        if (check is not null)
        {
            await check(cancellationToken);
        }

        await stream.WriteAsync(body, cancellationToken);
    }

    protected override bool TryComputeLength(out long length)
    {
        length = body.Length;
        return true;
    }
}
