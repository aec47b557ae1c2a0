namespace MailProxy.Directory.Providers.Sql;

/// <summary>The health of the database as a whole, whichever of its servers answers. It decides whether the node is ready.</summary>
internal sealed class SqlHealth(string database, Func<CancellationToken, Task<SqlFault?>> probe, ILogger logger, TimeProvider time)
    : DirectoryServer(database, FirstPause, LongestPause, time, "not started yet")
{
    /// <summary>The pause before the first test query after a failure. A restart of the database takes a second or two.</summary>
    public static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(250);

    /// <summary>The longest pause between two test queries. If nobody logs in, it may take this long to notice that the database works again.</summary>
    public static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(10);

    /// <summary>Records the result of a query: a fault, or null if the query succeeded.</summary>
    public void Report(SqlFault? fault)
    {
        if (fault is null)
        {
            Restore();
        }
        else if (fault.IsOfQuestion)
        {
            SqlDirectoryLog.QuestionFailed(logger, fault.Text);
        }
        else
        {
            PutAside(fault.Text);
        }
    }

    public override async Task ProbeAsync(CancellationToken cancellationToken)
    {
        try
        {
            Report(await probe(cancellationToken));
        }
        catch (OperationCanceledException)
        {
            PutAside($"{Name}: has not been asked yet");
        }
    }

    protected override void OnPause(TimeSpan pause, string problem, bool isNew)
    {
        if (isNew)
        {
            SqlDirectoryLog.Failed(logger, problem);
        }
    }

    protected override void OnRestored(bool hadFailed) => SqlDirectoryLog.Answers(logger, Name);
}
