namespace MailProxy.Directory.Providers.Ldap;

/// <summary>The idle connections to one LDAP server for one purpose: either searches or checks of passwords.</summary>
internal sealed class LdapLinks(TimeProvider time, TimeSpan idleLimit)
{
    // The connection that was used last is taken first. Connections that have been idle too long are at the bottom of the stack.
    private readonly Stack<LdapLink> _resting = new();
    private bool _isClosed;

    /// <summary>Takes an idle connection. Returns null if there is no idle connection.</summary>
    public LdapLink? Take()
    {
        lock (_resting)
        {
            while (_resting.TryPop(out var link))
            {
                if (time.GetElapsedTime(link.RestsSince) < idleLimit && time.GetElapsedTime(link.OpenedAt) < KeptConnections.GreatestAge)
                {
                    return link;
                }

                link.Dispose();
            }
        }

        return null;
    }

    public void Return(LdapLink link)
    {
        lock (_resting)
        {
            if (!_isClosed)
            {
                link.RestsSince = time.GetTimestamp();
                _resting.Push(link);
                return;
            }
        }

        link.Dispose();
    }

    /// <param name="forGood">If true, the pool also closes every connection that is returned to it later.</param>
    public void Clear(bool forGood = false)
    {
        lock (_resting)
        {
            _isClosed |= forGood;
            while (_resting.TryPop(out var link))
            {
                link.Dispose();
            }
        }
    }
}
