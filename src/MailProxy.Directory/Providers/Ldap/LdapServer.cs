namespace MailProxy.Directory.Providers.Ldap;

/// <summary>
/// Keeps the idle connections to one LDAP server, and knows whether that server works. Each request blocks, so it must be sent on one of the
/// provider's own threads.
/// </summary>
internal sealed class LdapServer(LdapServerAddress address, LdapDialler dialler, LdapDirectoryOptions options, ILogger logger, TimeProvider time) : IDisposable
{
    /// <summary>The server counts as slow after this many late answers in a row. A single late answer may be due to a slow request.</summary>
    private const int SlowAnswersInARow = 2;

    private static readonly TimeSpan FirstPause = TimeSpan.FromSeconds(0.5);

    private readonly LdapLinks _searching = new(time, options.IdleLimit);
    private readonly LdapLinks _binding = new(time, options.IdleLimit);
    private readonly CancellationTokenSource _end = new();
    private readonly Lock _gate = new();
    private string? _problem = "not asked yet";
    private Task _recovery = Task.CompletedTask;
    private int _slow;
    private int _failedProbes;

    public LdapServerAddress Address => address;

    /// <summary>The reason why the server is not used at the moment, or null if it is used.</summary>
    public string? Problem => Volatile.Read(ref _problem);

    /// <summary>
    /// Sends a request. Password checks do not share connections with searches, because a search runs as the service account, and a password check logs in as
    /// the user.
    /// </summary>
    public T Ask<T>(bool asUser, Deadline deadline, Func<LdapConnection, T> question)
    {
        var links = asUser ? _binding : _searching;
        if (links.Take() is { } rested)
        {
            try
            {
                return On(rested, links, question);
            }
            catch (LdapFaultException fault) when (fault.Fault == LdapFault.Unreachable && deadline.Remaining > TimeSpan.Zero)
            {
                // The server has closed this idle connection, and probably the other idle connections as well. All idle connections are dropped, and the
                // request is sent again on a new connection.
                links.Clear();
            }
        }

        LdapLink fresh;
        try
        {
            fresh = dialler.Dial(address, asUser, deadline);
        }
        catch (LdapFaultException fault)
        {
            Judge(fault);
            throw;
        }

        return On(fresh, links, question, judge: true);
    }

    /// <summary>
    /// Opens a connection and keeps it. If the connection fails, <see cref="Problem"/> gives the reason, and further attempts follow in the background.
    /// </summary>
    public void Probe()
    {
        try
        {
            _searching.Return(dialler.Dial(address, isForUsers: false, new Deadline(time, options.Budget)));
            Back();
        }
        catch (LdapFaultException fault)
        {
            PutAside(fault.Message);
        }
    }

    public void Dispose()
    {
        _end.Cancel();
        _searching.Clear(forGood: true);
        _binding.Clear(forGood: true);
    }

    /// <summary>A task that completes after <see cref="Dispose"/>, once the background attempts to reconnect have stopped.</summary>
    public Task Ended
    {
        get
        {
            lock (_gate)
            {
                return _recovery;
            }
        }
    }

    private T On<T>(LdapLink link, LdapLinks links, Func<LdapConnection, T> question, bool judge = false)
    {
        try
        {
            var answer = link.Call(question);
            links.Return(link);
            Volatile.Write(ref _slow, 0);
            return answer;
        }
        catch (LdapFaultException fault)
        {
            if (fault.Fault is LdapFault.Refused or LdapFault.Busy)
            {
                links.Return(link);
            }
            else
            {
                // After a time-out the connection is closed, because the answer may still arrive. The next request on this connection could mistake that answer
                // for its own.
                link.Dispose();
            }

            if (judge || fault.Fault != LdapFault.Unreachable)
            {
                Judge(fault);
            }

            throw;
        }
        catch
        {
            link.Dispose();
            throw;
        }
    }

    private void Judge(LdapFaultException fault)
    {
        var isUseless = fault.Fault is LdapFault.Unreachable or LdapFault.Busy
            || (fault.Fault == LdapFault.TimedOut && Interlocked.Increment(ref _slow) >= SlowAnswersInARow);
        if (isUseless)
        {
            PutAside(fault.Message);
        }
    }

    private void PutAside(string problem)
    {
        lock (_gate)
        {
            var isNew = _recovery.IsCompleted;
            Volatile.Write(ref _problem, problem);
            if (!isNew || _end.IsCancellationRequested)
            {
                return;
            }

            _failedProbes = 0;
            var pause = NextPause();
            LdapLog.PutAside(logger, address, Math.Round(pause.TotalSeconds, 1), problem);
            _recovery = RecoverAsync(pause);
        }

        _searching.Clear();
        _binding.Clear();
    }

    private async Task RecoverAsync(TimeSpan pause)
    {
        while (true)
        {
            await Task.Delay(pause, time, _end.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (_end.IsCancellationRequested)
            {
                return;
            }

            // Connecting blocks, so it runs on a dedicated thread. The thread pool must stay free for client sessions.
            var problem = await Task.Factory.StartNew(Try, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
            lock (_gate)
            {
                if (problem is null)
                {
                    _recovery = Task.CompletedTask;
                    Back();
                    return;
                }

                Volatile.Write(ref _problem, problem);
                pause = NextPause();
            }
        }
    }

    private string? Try()
    {
        try
        {
            _searching.Return(dialler.Dial(address, isForUsers: false, new Deadline(time, options.Budget)));
            return null;
        }
        catch (LdapFaultException fault)
        {
            return fault.Message;
        }
    }

    private void Back()
    {
        Volatile.Write(ref _slow, 0);
        if (Interlocked.Exchange(ref _problem, null) is not null)
        {
            LdapLog.Answers(logger, address);
        }
    }

    private TimeSpan NextPause() => Backoff.After(_failedProbes++, FirstPause, options.LongestPause, Random.Shared.NextDouble());
}
