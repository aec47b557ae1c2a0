using System.Collections.Immutable;

namespace MailProxy.Proxy.Transcripts;

/// <summary>The operators who watch logins at this node. Without one, a login costs nothing more.</summary>
public sealed class LoginTranscripts
{
    private ImmutableArray<LoginWatch> _watches = [];

    internal LoginTranscripts()
    {
    }

    /// <summary>Begins to watch. Dispose the result to end it.</summary>
    public LoginWatch Watch(Func<string, bool>? isUser, IPNetwork? client)
    {
        var watch = new LoginWatch(isUser, client, ended => ImmutableInterlocked.Update(ref _watches, (all, gone) => all.Remove(gone), ended));
        ImmutableInterlocked.Update(ref _watches, static (all, added) => all.Add(added), watch);
        return watch;
    }

    /// <summary>Returns null if nobody watches this client.</summary>
    internal LoginTranscript? Begin(SessionContext session, TimeProvider time) => _watches.IsEmpty ? null : BeginIfWanted(session, time);

    // A method with a lambda allocates memory at each call, and most logins are not watched.
    private LoginTranscript? BeginIfWanted(SessionContext session, TimeProvider time)
    {
        var watches = _watches;
        return watches.All(watch => !watch.MayWant(session.Client)) ? null
            : new LoginTranscript(session, [.. watches.Where(watch => watch.MayWant(session.Client))], time);
    }
}
