namespace MailProxy.Moves.Tests.Plans;

/// <summary>Lets something happen after Consul has made a write, and before the writer hears of it.</summary>
internal sealed class AfterWriteHandler(Func<Task> between) : DelegatingHandler(new SocketsHttpHandler())
{
    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var response = await base.SendAsync(request, cancellationToken);
        if (request.Method == HttpMethod.Put)
        {
            await between();
        }

        return response;
    }
}
