using System.Collections.Concurrent;

namespace MailProxy.Routing.Tests.Membership;

/// <summary>The users who have sessions, as set by the test.</summary>
internal sealed class ScriptedPresence : IUserPresence
{
    private readonly ConcurrentDictionary<string, bool> _present = new();

    public event Action<string>? Left;

    public bool IsPresent(string user) => _present.ContainsKey(user);

    public void Come(string user) => _present[user] = true;

    public void Leave(string user)
    {
        _present.TryRemove(user, out _);
        Left?.Invoke(user);
    }
}
