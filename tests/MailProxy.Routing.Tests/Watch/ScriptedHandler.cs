using System.Net;
using System.Threading.Channels;

namespace MailProxy.Routing.Tests.Watch;

/// <summary>A fake HTTP server. The test receives each request and decides when to answer.</summary>
internal sealed class ScriptedHandler : HttpMessageHandler
{
    // How long a test waits for the next request. This limit only keeps a failing test from hanging.
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(20);

    private readonly Channel<(HttpRequestMessage Request, TaskCompletionSource<HttpResponseMessage> Answer)> _requests =
        Channel.CreateUnbounded<(HttpRequestMessage, TaskCompletionSource<HttpResponseMessage>)>();

    private TaskCompletionSource<HttpResponseMessage>? _open;

    /// <summary>The next request's path and query.</summary>
    public async Task<string> NextAsync()
    {
        var (request, answer) = await _requests.Reader.ReadAsync().AsTask().WaitAsync(Limit);
        _open = answer;
        return request.RequestUri!.PathAndQuery;
    }

    public void Answer(ulong index, string body = "[]", HttpStatusCode status = HttpStatusCode.OK)
    {
        var response = new HttpResponseMessage(status) { Content = new StringContent(body) };
        response.Headers.Add("x-consul-index", index.ToString(System.Globalization.CultureInfo.InvariantCulture));
        _open!.SetResult(response);
    }

    public void Fail(Exception e) => _open!.SetException(e);

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var answer = new TaskCompletionSource<HttpResponseMessage>(TaskCreationOptions.RunContinuationsAsynchronously);
        _requests.Writer.TryWrite((request, answer));
        return await answer.Task.WaitAsync(cancellationToken);
    }
}
