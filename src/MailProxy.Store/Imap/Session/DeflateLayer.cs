using System.IO.Compression;
using System.IO.Pipelines;

namespace MailProxy.Store.Imap.Session;

/// <summary>Compresses both directions of a connection (RFC 4978).</summary>
internal sealed class DeflateLayer : IDuplexPipe, IDisposable
{
    private readonly PipeWriter _wire;
    private readonly MemoryStream _compressed = new();

    public DeflateLayer(IDuplexPipe transport)
    {
        _wire = transport.Output;
        Input = PipeReader.Create(new DeflateStream(transport.Input.AsStream(leaveOpen: true), CompressionMode.Decompress));
        Output = PipeWriter.Create(new DeflateStream(_compressed, CompressionLevel.Fastest));
    }

    public PipeReader Input { get; }

    /// <summary>The writer for uncompressed output. Nothing is sent until <see cref="FlushAsync"/> is called.</summary>
    public PipeWriter Output { get; }

    public async ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken)
    {
        await Output.FlushAsync(cancellationToken);
        _wire.Write(_compressed.GetBuffer().AsSpan(0, (int)_compressed.Length));
        _compressed.SetLength(0);
        return await _wire.FlushAsync(cancellationToken);
    }

    public void Dispose()
    {
        Input.Complete();
        Output.Complete();
        _compressed.Dispose();
    }
}
