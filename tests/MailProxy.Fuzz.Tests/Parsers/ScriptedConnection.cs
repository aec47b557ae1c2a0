using System.IO.Pipelines;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http.Features;

namespace MailProxy.Fuzz.Tests.Parsers;

/// <summary>A connection whose peer sends the octets of a stream and then closes, whatever it is sent.</summary>
internal sealed class ScriptedConnection : ConnectionContext, IDuplexPipe
{
    private readonly MemoryStream _sent = new();

    public ScriptedConnection(Stream script)
    {
        // Small buffers give a reader sequences of several segments.
        var buffers = script is CutStream ? new StreamPipeReaderOptions(bufferSize: 16 + (int)(script.Length / 16), minimumReadSize: 1) : null;
        (Input, Output, Transport) = (PipeReader.Create(script, buffers), PipeWriter.Create(_sent), this);
    }

    public PipeReader Input { get; }

    public PipeWriter Output { get; }

    /// <summary>What the peer was sent, in Latin-1.</summary>
    public string Sent => Encoding.Latin1.GetString(_sent.ToArray());

    public override IDuplexPipe Transport { get; set; }

    public override string ConnectionId { get; set; } = "";

    public override IFeatureCollection Features { get; } = new FeatureCollection();

    public override IDictionary<object, object?> Items { get; set; } = new Dictionary<object, object?>();

    public override async ValueTask DisposeAsync()
    {
        await _sent.DisposeAsync();
        await base.DisposeAsync();
    }
}
