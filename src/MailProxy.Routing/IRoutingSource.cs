namespace MailProxy.Routing;

/// <summary>Loads the routes of users and keeps them up to date. Start this before the mail ports open, and dispose it after they have closed.</summary>
public interface IRoutingSource : IAsyncDisposable
{
    /// <summary>
    /// Finds the store of each user. Until the routes are loaded, every answer is <see cref="MailProxy.Routing.Rules.RouteOutcome.NotLoaded"/>.
    /// </summary>
    IRouter Router { get; }

    /// <summary>One line for <c>/readyz?verbose</c>: which routes are loaded, how old they are, and which problems they have.</summary>
    string Detail { get; }

    /// <summary>The problems with the routes, for <c>/readyz?verbose</c>. Even with a problem, routing may still work for most users.</summary>
    IReadOnlyList<string> Problems { get; }

    /// <summary>Begins to load the routes. Call this only once.</summary>
    void Start();

    /// <summary>Completes when all routes have been loaded, however long that takes.</summary>
    Task ReadyAsync(CancellationToken cancellationToken);
}
