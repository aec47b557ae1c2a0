using MailProxy.MoveApi;
using MailProxy.Moves.Jobs;
using MailProxy.Moves.OldCopies;

namespace MailProxy.Operations.OldCopies;

/// <summary>The files in which one operation has set mail aside, for its last report and for its job's record.</summary>
internal sealed class WrittenFiles
{
    // A value in Consul has at most 512 KiB. The running output and 'mailproxy set-aside' name all files.
    private const int Most = 200;

    private readonly Lock _gate = new();

    /// <summary>Null if there is none.</summary>
    public IReadOnlyList<SetAsideFile>? Files { get; private set; }

    public void Add(SetAsideFile file)
    {
        lock (_gate)
        {
            var files = Files ?? [];
            if (files.Count < Most && !files.Any(known => known.Name == file.Name))
            {
                Files = [.. files, file];
            }
        }
    }

    /// <summary>Adds the files to those of the job's earlier nodes. Returns the same record if none is new.</summary>
    public JobRecord Complete(JobRecord job)
    {
        var known = job.SetAsideFiles ?? [];
        var all = known.UnionBy(Files ?? [], file => file.Name).Take(Most).ToList();
        return all.Count == known.Count ? job : job with { SetAsideFiles = all };
    }

    public MoveLine Complete(MoveLine line) => line switch
    {
        MoveEnd end => end with { SetAsideFiles = Files },
        BulkMoveEnd end => end with { SetAsideFiles = Files },
        PurgeEnd end => end with { SetAsideFiles = Files },
        EraseEnd end => end with { SetAsideFiles = Files },
        _ => line,
    };
}
