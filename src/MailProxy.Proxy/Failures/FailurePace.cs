namespace MailProxy.Proxy.Failures;

/// <summary>
/// Limits the log lines about a problem that many sessions have. In the first minute of a problem, a few failures get their own log lines. After the first
/// minute, one line a minute gives the number of failures. Thread-safe.
/// </summary>
internal sealed class FailurePace(ILogger logger, TimeProvider time)
{
    // When this node or a store has a problem, at most this many failures get their own log lines in the first minute. Five lines are enough to show that the
    // problem affects more than one user.
    private const int LinesOfOurs = 5;

    // The maximum number of log lines per minute about failed TLS handshakes with clients. This limit is higher than the limit for a store's failures, because
    // each client may fail for a different reason.
    private const int LinesOfClients = 20;

    // The maximum number of problems that are counted separately. A problem is one kind of failure at one place, e.g. timeouts at one store. Beyond this limit,
    // new problems of the same kind share one counter.
    private const int MostProblems = 1_000;

    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<(ProxyFailure Failure, string About), Problem> _problems = [];

    /// <summary>Counts a failure. Returns true when the failure gets its own log line.</summary>
    /// <param name="about">The thing that failed, usually a store. Each thing has its own count of failures.</param>
    /// <param name="detail">The reason for the failure. Once a minute, a log line sums up the failures. That line names only the latest reason.</param>
    public bool Takes(ProxyFailure failure, string about, string detail)
    {
        lock (_gate)
        {
            if (!_problems.TryGetValue((failure, about), out var problem) && _problems.Count >= MostProblems)
            {
                about = "";
                _problems.TryGetValue((failure, about), out problem);
            }

            if (problem is null)
            {
                _problems[(failure, about)] = problem = new Problem(failure == ProxyFailure.ClientTlsFailed ? LinesOfClients : LinesOfOurs);
                problem.Timer = time.CreateTimer(_ => EndMinute(failure, about), null, Minute, Minute);
            }

            problem.Last = detail;
            return problem.Count++ < problem.Lines;
        }
    }

    private void EndMinute(ProxyFailure failure, string about)
    {
        int notLogged;
        string last;
        lock (_gate)
        {
            if (!_problems.TryGetValue((failure, about), out var problem))
            {
                return;
            }

            (notLogged, last) = (problem.Count - problem.Lines, problem.Last);
            problem.Count = 0;
            if (notLogged <= 0)
            {
                _problems.Remove((failure, about));
                problem.Timer!.Dispose();
                return;
            }

            problem.Lines = failure == ProxyFailure.ClientTlsFailed ? LinesOfClients : 0;
        }

        var row = FailureTable.Of(failure);
        Sessions.SessionLog.Repeated(logger, row.Level, row.Metric, notLogged, last);
    }

    private sealed class Problem(int lines)
    {
        public int Lines { get; set; } = lines;

        public int Count { get; set; }

        public string Last { get; set; } = "";

        public ITimer? Timer { get; set; }
    }
}
