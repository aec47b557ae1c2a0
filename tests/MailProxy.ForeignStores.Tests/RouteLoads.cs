using System.Collections.Concurrent;
using System.Diagnostics;

namespace MailProxy.ForeignStores.Tests;

/// <summary>Counts how often the work that a test starts from now on loads the routes, by HttpClient's own events.</summary>
internal sealed class RouteLoads : IObserver<DiagnosticListener>, IObserver<KeyValuePair<string, object?>>, IDisposable
{
    private readonly AsyncLocal<bool> _isOurs = new() { Value = true };
    private readonly ConcurrentBag<IDisposable> _subscriptions = [];
    private readonly ConcurrentBag<string> _requests = [];

    public RouteLoads() => _subscriptions.Add(DiagnosticListener.AllListeners.Subscribe(this));

    public (int Pins, int Domains) Count => (Of("users"), Of("domains"));

    public void OnNext(DiagnosticListener value)
    {
        if (value.Name == "HttpHandlerDiagnosticListener")
        {
            _subscriptions.Add(value.Subscribe(this));
        }
    }

    public void OnNext(KeyValuePair<string, object?> value)
    {
        if (_isOurs.Value && value is { Key: "System.Net.Http.Request", Value: { } data })
        {
            var request = (HttpRequestMessage)data.GetType().GetProperty("Request")!.GetValue(data)!;
            _requests.Add(request.RequestUri!.PathAndQuery);
        }
    }

    public void OnError(Exception error) => throw error;

    public void OnCompleted() => Dispose();

    public void Dispose()
    {
        while (_subscriptions.TryTake(out var subscription))
        {
            subscription.Dispose();
        }
    }

    private int Of(string folder) => _requests.Count(request => request == $"/v1/kv/mailproxy/{folder}/?recurse");
}
