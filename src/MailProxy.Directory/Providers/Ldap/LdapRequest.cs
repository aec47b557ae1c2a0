namespace MailProxy.Directory.Providers.Ldap;

/// <summary>A request to the LDAP directory, and the answer to it. One of the provider's threads sends the request.</summary>
/// <param name="deadline">If no thread is free before this time, the request is not sent.</param>
internal sealed class LdapRequest<T>(Func<Deadline, T> ask, Deadline deadline)
{
    // The caller continues on the thread pool, so that it does not block the LDAP provider's thread.
    private readonly TaskCompletionSource<T> _answer = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _isDropped;

    /// <summary>The answer, or an <see cref="LdapFaultException"/> if the directory did not answer.</summary>
    public Task<T> Answer => _answer.Task;

    /// <summary>Drops the request if it was not sent yet, because the caller no longer waits for the answer.</summary>
    public void Drop()
    {
        Volatile.Write(ref _isDropped, 1);
        _answer.Task.IgnoreLateFault();
    }

    public void Run()
    {
        if (Volatile.Read(ref _isDropped) == 1 || deadline.Remaining <= TimeSpan.Zero)
        {
            _answer.TrySetException(new LdapFaultException(LdapFault.TimedOut, "the time limit ended before a thread was free"));
            return;
        }

        try
        {
            _answer.TrySetResult(ask(deadline));
        }
        catch (LdapFaultException fault)
        {
            _answer.TrySetException(fault);
        }
        catch (Exception exception)
        {
            _answer.TrySetException(new LdapFaultException(LdapFault.Refused, $"internal error: {exception.Message}", exception));
            throw;
        }
    }
}
