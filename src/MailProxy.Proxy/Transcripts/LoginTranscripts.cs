using System.Collections.Immutable;

namespace MailProxy.Proxy.Transcripts;

/// <summary>Keeps the list of operators who watch logins at this node. While nobody is watching, logins have no extra cost.</summary>
public sealed class LoginTranscripts
{
    private ImmutableArray<LoginWatch> _watches = [];

    internal LoginTranscripts()
    {
    }

    /// <summary>Starts watching logins. Dispose the result to stop watching.</summary>
    public LoginWatch Watch(Func<string, bool>? isUser, IPNetwork? client)
    {
        var watch = new LoginWatch(isUser, client, ended => ImmutableInterlocked.Update(ref _watches, (all, gone) => all.Remove(gone), ended));
        ImmutableInterlocked.Update(ref _watches, static (all, added) => all.Add(added), watch);
        return watch;
    }

    /// <summary>Starts the transcript of a session's login. Returns null if no operator watches this client.</summary>
    internal LoginTranscript? Begin(SessionContext session, TimeProvider time) => _watches.IsEmpty ? null : BeginIfWanted(session, time);

    // This is a separate method because its lambdas allocate a closure on each call. Most logins are not watched, and never call it.
    private LoginTranscript? BeginIfWanted(SessionContext session, TimeProvider time)
    {
        var watches = _watches;
        return watches.All(watch => !watch.MayWant(session.Client)) ? null
            : new LoginTranscript(session, [.. watches.Where(watch => watch.MayWant(session.Client))], time);
    }
}
