using System.Diagnostics.Metrics;

namespace MailProxy.Http.Metrics;

/// <summary>Adds up the measurements of the proxy's and .NET's meters, so that <c>/metrics</c> can show them.</summary>
internal sealed class MetricsCollector : IDisposable
{
    private const string OwnMeters = "MailProxy.";

    // CPU time, memory, garbage collections and threads of the process.
    private const string RuntimeMeter = "System.Runtime";

    private readonly MeterListener _listener = new();
    private readonly Lock _gate = new();
    private readonly Lock _reading = new();
    private readonly List<CollectedInstrument> _instruments = [];

    public MetricsCollector()
    {
        _listener.InstrumentPublished = Add;
        _listener.MeasurementsCompleted = (_, state) => Remove((CollectedInstrument?)state);

        // The argument "state" is null if a gauge is read at the moment when its meter is being created or disposed.
        _listener.SetMeasurementEventCallback<long>(static (_, value, tags, state) => ((CollectedInstrument?)state)?.Record(value, tags));
        _listener.SetMeasurementEventCallback<int>(static (_, value, tags, state) => ((CollectedInstrument?)state)?.Record(value, tags));
        _listener.SetMeasurementEventCallback<double>(static (_, value, tags, state) => ((CollectedInstrument?)state)?.Record(value, tags));
        _listener.Start();
    }

    /// <summary>Passes all metrics with their current values to a function, and returns its result.</summary>
    public T Read<T>(Func<IReadOnlyList<CollectedInstrument>, T> read)
    {
        List<CollectedInstrument> all;
        lock (_gate)
        {
            all = [.. _instruments];
        }

        // Two Prometheus servers may scrape at the same time. Each scrape clears and reads the observable instruments again, so scrapes must not overlap.
        lock (_reading)
        {
            all.ForEach(instrument => instrument.BeginCollection());
            _listener.RecordObservableInstruments();
            return read(all);
        }
    }

    public void Dispose() => _listener.Dispose();

    private void Add(Instrument instrument, MeterListener listener)
    {
        // Runtime metrics whose names end in ".count" are left out, because Prometheus reserves the suffix _count for histograms.
        var isWanted = instrument.Meter.Name == RuntimeMeter
            ? !instrument.Name.EndsWith(".count", StringComparison.Ordinal) : instrument.Meter.Name.StartsWith(OwnMeters, StringComparison.Ordinal);
        if (!isWanted)
        {
            return;
        }

        var collected = new CollectedInstrument(instrument);
        lock (_gate)
        {
            if (collected.IsKept && _instruments.Find(known => known.Name == collected.Name) is { } earlier)
            {
                collected = earlier;
            }
            else
            {
                _instruments.Add(collected);
            }
        }

        listener.EnableMeasurementEvents(instrument, collected);
    }

    private void Remove(CollectedInstrument? instrument)
    {
        lock (_gate)
        {
            if (instrument is { IsKept: false })
            {
                _instruments.Remove(instrument);
            }
        }
    }
}
