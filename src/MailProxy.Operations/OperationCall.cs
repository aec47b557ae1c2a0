namespace MailProxy.Operations;

/// <summary>One run of an operation: who asks, on which cluster, and where the reports go.</summary>
internal sealed record OperationCall
{
    /// <summary>Who asks, for the locks and records of moves.</summary>
    public required string Operator { get; init; }

    public required ClusterView Cluster { get; init; }

    /// <summary>Receives the reports of progress. Several threads may call it at once.</summary>
    public required Action<Answer> Report { get; init; }

    /// <summary>Receives warnings and reasons for a long wait, which a terminal shows on standard error.</summary>
    public required TextWriter Notes { get; init; }

    /// <summary>Receives text that has no form in JSON. Null if the caller wants JSON.</summary>
    public TextWriter? Remarks { get; init; }

    /// <summary>Asks for a password with a prompt, and returns it in UTF-8, or null if none was given.</summary>
    public Func<string, byte[]?> ReadPassword { get; init; } = _ => null;

    /// <summary>True if the operator runs this process, and so may name any of this machine's files.</summary>
    public bool IsInTerminal { get; init; }

    /// <summary>The time zone in which the operator types and reads times.</summary>
    public TimeZoneInfo Zone { get; init; } = TimeZoneInfo.Local;

    /// <summary>True if the operator may only look, and so may not learn who writes to whom.</summary>
    public bool IsReader { get; init; }

    public OldCopies.WrittenFiles SetAside { get; } = new();

    /// <summary>Not null while a node continues or cleans up a job by itself.</summary>
    public Moves.Jobs.JobRights? Unattended { get; init; }

    /// <summary>Not null if the client follows its job to another node.</summary>
    public Jobs.JobClient? Client { get; init; }

    /// <summary>Cancelled by Ctrl-C, or when the client has disconnected.</summary>
    public CancellationToken Stop { get; init; }

    /// <summary>Cancelled by the second Ctrl-C, for <see cref="Interruption.FinishesMoves"/>.</summary>
    public CancellationToken Abandon { get; init; }
}
