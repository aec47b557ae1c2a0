namespace MailProxy.Operations.Admin;

/// <summary>Ends work that outlasts the right with which it began: an event stream, a console page's connection, or a page's operation.</summary>
public static class AccessWatch
{
    /// <summary>The longest time that such work goes on.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Calls <paramref name="end"/> once if the client has a lower role than at first, or none. Dispose the timer by <c>await using</c>, which waits for a
    /// running call.
    /// </summary>
    /// <param name="present">Returns the client's role. It runs on another thread.</param>
    public static ITimer Start(AdminRole first, Func<AdminRole?> present, Action end, TimeProvider time)
    {
        var hasEnded = false;
        return time.CreateTimer(_ => Check(), null, Interval, Interval);

        void Check()
        {
            var mayGoOn = present() is { } role && role >= first;
            if (!mayGoOn && !Interlocked.Exchange(ref hasEnded, true))
            {
                end();
            }
        }
    }
}
