using System.Collections;
using MailProxy.Transport.Linux.Splice;
using Microsoft.AspNetCore.Http.Features;

namespace MailProxy.Transport.Linux.Sockets;

/// <summary>
/// The features of a connection. The standard features need no dictionary, which saves memory. A dictionary is needed only for features that are added later.
/// </summary>
internal sealed class ConnectionFeatures(LinuxConnection connection) : IFeatureCollection
{
    private FeatureCollection? _others;
    private LinuxSplice? _splice;

    public bool IsReadOnly => false;

    public int Revision => _others?.Revision ?? 0;

    private LinuxSplice Splice => _splice ??= new LinuxSplice(connection);

    private FeatureCollection Others => _others ??= [];

    public object? this[Type key]
    {
        get => _others?[key] ?? (key == typeof(ITlsFeature) ? connection.Tls
            : key == typeof(ISpliceFeature) ? Splice
            : key == typeof(PreLoginCharge) ? connection.Charge
            : key == typeof(IHomeThreadFeature) || key == typeof(IHalfCloseFeature) || key == typeof(IPrefaceFeature)
                || key == typeof(IReceiveFeature) || key == typeof(IOrderlyCloseFeature) ? connection
            : null);
        set
        {
            if (key == typeof(PreLoginCharge))
            {
                connection.Charge = (PreLoginCharge?)value;
            }
            else
            {
                Others[key] = value;
            }
        }
    }

    public TFeature? Get<TFeature>() => (TFeature?)this[typeof(TFeature)];

    public void Set<TFeature>(TFeature? instance) => this[typeof(TFeature)] = instance;

    public IEnumerator<KeyValuePair<Type, object>> GetEnumerator() =>
        new Dictionary<Type, object>(
            _others ?? [])
        {
            [typeof(ITlsFeature)] = connection.Tls,
            [typeof(ISpliceFeature)] = Splice,
            [typeof(IHomeThreadFeature)] = connection,
            [typeof(IHalfCloseFeature)] = connection,
            [typeof(IPrefaceFeature)] = connection,
            [typeof(IReceiveFeature)] = connection,
            [typeof(IOrderlyCloseFeature)] = connection
        }.GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
