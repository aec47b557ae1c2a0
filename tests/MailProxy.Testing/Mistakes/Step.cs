namespace MailProxy.Testing.Mistakes;

/// <summary>One thing that happens. Each makes sense after any others, so that a failing order can be shortened.</summary>
/// <param name="Choice">Picks among the stores, folders or messages that are possible when the step is played.</param>
public sealed record Step(Verb Verb, string User, int Choice)
{
    public bool Purges { get; init; }

    public Mishap Mishap { get; init; }

    /// <summary>How far the command is at its mishap, from 0 to 99.</summary>
    public int Moment { get; init; }

    /// <summary>What happens meanwhile, or the command that runs beside this one.</summary>
    public Step? Other { get; init; }

    /// <summary>What is saved or put back.</summary>
    public Snapshot? Snapshot { get; init; }

    /// <summary>The user acts through a proxy with old routes.</summary>
    public bool HasOldRoutes { get; init; }

    /// <summary>The kind of connection that stalls, if that is the mishap.</summary>
    public Service Service { get; init; }

    /// <summary>If the command fails, the operator runs the commands that it has printed.</summary>
    public bool FollowsAdvice { get; init; }

    public bool IsCommand => Verb <= Verb.Abort;

    public bool IsPurge => Purges || Verb is Verb.PurgeUser or Verb.PurgeStore;

    public bool LosesDisk => Verb == Verb.EmptyDisk || (Verb == Verb.PutBack && Snapshot!.Part is Part.Disk or Part.Backup);

    /// <summary>After a fault, commands may refuse.</summary>
    public bool IsFault => Verb >= Verb.PutBack || Verb is Verb.Resume or Verb.Abort || HasOldRoutes
        || Mishap >= Mishap.Killed || Other?.IsFault == true;
}
