using MailProxy.Proxy.SessionLimits;

namespace MailProxy.Proxy.Tests.Rig;

/// <summary>A shared session count whose answers are set by the test.</summary>
internal sealed class ScriptedSharedSessions : ISharedSessions
{
    private readonly Lock _gate = new();
    private readonly List<SessionPlace> _in = [];

    /// <summary>The answer for new sessions. Null means that the shared count cannot be reached.</summary>
    public SessionCap? Verdict { get; set; } = SessionCap.None;

    /// <summary>The number of sessions that were counted and have not ended.</summary>
    public int Count
    {
        get
        {
            lock (_gate)
            {
                return _in.Count;
            }
        }
    }

    public async ValueTask<SessionCap?> EnterAsync(SessionPlace place, int perUser, int perUserAndAddress)
    {
        // Continue on another thread, as after a network call.
        await Task.Yield();
        lock (_gate)
        {
            if (Verdict is null or SessionCap.None)
            {
                _in.Add(place);
            }
        }

        return Verdict;
    }

    public void Leave(SessionPlace place)
    {
        lock (_gate)
        {
            _in.Remove(place);
        }
    }
}
