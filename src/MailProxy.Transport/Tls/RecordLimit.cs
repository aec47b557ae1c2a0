namespace MailProxy.Transport.Tls;

/// <summary>Limits the TLS records without data where other middleware, such as Kestrel's, runs the TLS.</summary>
public static class RecordLimit
{
    /// <param name="useTls">Adds the TLS middleware to the builder.</param>
    public static void Around(IConnectionBuilder builder, TimeProvider time, Action useTls)
    {
        builder.Use(next => connection =>
        {
            var records = new RecordReader(connection.Transport.Input, time);
            connection.Items[typeof(RecordReader)] = records;
            return RunAsync(next, connection, records);
        });
        useTls();
        builder.Use(next => connection =>
        {
            var records = (RecordReader)connection.Items[typeof(RecordReader)]!;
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

    private sealed class RecordReader(PipeReader inner, TimeProvider time) : ObservedReader(inner)
    {
        private RecordBudget _budget;

        public void EndHandshake() => _budget.EndHandshake();

        // SslStream joins the data of several records, so each octet may stand for one.
        public void Delivered(int octets) => _budget.Delivered(octets, records: octets);

        public override ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
        {
            if (!_budget.MayReceive(time))
            {
                throw new ConnectionResetException(RecordBudget.Exceeded);
            }

            return base.ReadAsync(cancellationToken);
        }

        protected override void OnConsumed(ReadOnlySequence<byte> octets)
        {
            foreach (var piece in octets)
            {
                _budget.Received(piece.Span);
            }
        }
    }

    private sealed class DataReader(PipeReader inner, RecordReader records) : ObservedReader(inner)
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
