namespace MailProxy.Transport.Tls;

/// <summary>Limits the size of the handshake and the TLS records without data where other middleware, such as Kestrel's, runs the TLS.</summary>
public static class RecordLimit
{
    /// <param name="useTls">Adds the TLS middleware to the builder.</param>
    public static void Around(IConnectionBuilder builder, TimeProvider time, Action useTls)
    {
        builder.Use(next => connection =>
        {
            var limits = new SslStreamLimits(time, new HandshakeSize(), connection.Features.Get<PreLoginCharge>());
            connection.Items[typeof(SslStreamLimits)] = limits;
            return RunAsync(next, connection, new RecordReader(connection.Transport.Input, limits));
        });
        useTls();
        builder.Use(next => connection =>
        {
            var records = (SslStreamLimits)connection.Items[typeof(SslStreamLimits)]!;
            records.EndHandshake();
            return RunAsync(next, connection, new DataReader(connection.Transport.Input, records));
        });
    }

    private static async Task RunAsync(ConnectionDelegate next, ConnectionContext connection, PipeReader input)
    {
        var original = connection.Transport;
        connection.Transport = new Pipes(input, original.Output);
        try
        {
            await next(connection);
        }
        finally
        {
            connection.Transport = original;
        }
    }

    private sealed record Pipes(PipeReader Input, PipeWriter Output) : IDuplexPipe;

    private sealed class RecordReader(PipeReader inner, SslStreamLimits limits) : ObservedReader(inner)
    {
        public override ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
        {
            limits.BeforeRead();
            return base.ReadAsync(cancellationToken);
        }

        protected override void OnConsumed(ReadOnlySequence<byte> octets)
        {
            foreach (var piece in octets)
            {
                limits.Received(piece.Span);
            }
        }
    }

    private sealed class DataReader(PipeReader inner, SslStreamLimits records) : ObservedReader(inner)
    {
        private long _counted;

        protected override void OnRead(long length)
        {
            records.Delivered((int)(length - _counted));
            _counted = length;
        }

        protected override void OnConsumed(ReadOnlySequence<byte> octets) => _counted -= octets.Length;
    }
}
