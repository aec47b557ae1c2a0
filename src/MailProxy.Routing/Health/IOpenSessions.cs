namespace MailProxy.Routing.Health;

/// <summary>Lets the users' sessions show whether a server that greets nobody is alive.</summary>
public interface IOpenSessions
{
    /// <summary>The result returns true once the server has answered something that a client sent after this call.</summary>
    Func<bool> WatchAnswers(StoreCandidate server);

    /// <summary>The result returns true once the server has closed half of the sessions, even if their clients have not noticed.</summary>
    Func<bool> WatchLoss(StoreCandidate server);

    /// <summary>
    /// Says goodbye to one idle session. The result returns true once the server has closed its side. It is null if no
    /// session is idle.
    /// </summary>
    Func<bool>? EndOne(StoreCandidate server);
}
