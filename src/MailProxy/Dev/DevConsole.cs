namespace MailProxy.Dev;

internal static class DevConsole
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    public static string UrlOf(DevSettings settings) => $"http://127.0.0.1:{settings.Port(7083)}/console";

    /// <summary>Loads the web console's first page once. The first load takes a second, because .NET must compile the page's code.</summary>
    public static async Task WarmUpAsync(DevSettings settings, ILogger logger, CancellationToken cancellationToken)
    {
        // The setting Rehearsal=0 switches a node's warm-up off. Tests give it in the environment, because they start many clusters.
        var rehearsal = Environment.GetEnvironmentVariable($"{ConfigurationLoader.EnvironmentPrefix}Rehearsal");
        if (rehearsal is not null && TimeText.TryRead(rehearsal, out var limit, out _) && limit == TimeSpan.Zero)
        {
            return;
        }

        using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { Timeout = Patience };
        try
        {
            await client.GetByteArrayAsync(new Uri(UrlOf(settings)), cancellationToken);
        }
        catch (Exception exception) when (exception is HttpRequestException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            logger.LogWarning("The web console does not answer: {Reason}", exception.Message);
        }
    }
}
