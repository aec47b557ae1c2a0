namespace MailProxy.Directory.Providers.OAuth;

/// <summary>A URL at which the issuer judges tokens. Its name in log lines has no query, because a query may contain secrets.</summary>
internal sealed class IntrospectionUrl(Uri url, Func<IntrospectionUrl, CancellationToken, Task> probe, ILogger logger, TimeProvider time)
    : DirectoryServer(url.GetLeftPart(UriPartial.Path), ShortestPause, LongestPause, time, "not asked yet")
{
    private static readonly TimeSpan ShortestPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LongestPause = TimeSpan.FromMinutes(1);

    public Uri Url => url;

    public override Task ProbeAsync(CancellationToken cancellationToken) => probe(this, cancellationToken);

    protected override void OnPause(TimeSpan pause, string problem, bool isNew) => OAuthLog.PutAside(logger, Name, pause.TotalSeconds, problem);

    protected override void OnRestored(bool hadFailed)
    {
        if (hadFailed)
        {
            OAuthLog.Back(logger, Name);
        }
    }
}
