namespace MailProxy.Store.Engine.Moves;

/// <summary>Tells the <see cref="DeletionGate"/> for each step of a move what goes, what stays, and what is in doubt.</summary>
internal static class DeletionCases
{
    /// <summary>The proof of a request that brings none. With it, all is set aside as unexplained.</summary>
    public static LiveMail NoProof { get; } = new("", [], []);

    public static DeletionTerms OfPurge(ForwardingRecord fence, DeletionRequest request) => new(
        IsInDoubt: !WasAllCopied(fence) || request.IsInDoubt,
        RefusesParted: true,
        IsLiveForeign: request.Live.Run is null);

    public static DeletionTerms OfDrop(StageRecord stage, LiveMail source) => new(
        IsInDoubt: source.IsOldCopy || stage.Run != source.Run,
        IsLiveForeign: source.Run is null);

    /// <param name="firstRun">The source's run when the copy began. Only reference stores tell theirs.</param>
    public static DeletionTerms OfPass(string? firstRun, string? run, bool hasGaps) => new(
        IsInDoubt: hasGaps || firstRun != run,
        IsLiveForeign: run is null);

    /// <summary>Clears an old copy that a staged one replaces.</summary>
    /// <param name="isEarly">True before the hold, when the move can still be refused and the scripts may not have come.</param>
    public static Task<Clearance> ClearReplacedAsync(
        DeletionGate gate, StoredMove record, MailCopy old, Func<MailCopy> staged, bool isEarly, CancellationToken stop)
    {
        var going = isEarly ? old with { Scripts = UserScripts.None } : old;
        var staying = going.IsEmpty ? NoProof : gate.Reader.Digest(staged(), stop);
        var terms = new DeletionTerms(IsMoveBackInDoubt(record), RefusesParted: isEarly, IsLiveForeign: record.Stage?.Source is null);
        return gate.ClearAsync(going, staying, terms, stop);
    }

    /// <summary>Clears what the end of a pass removes from a staged copy.</summary>
    /// <param name="after">The copy as it will be.</param>
    /// <param name="hintOf">Is equal for equal content. It spares reading the whole copy while the user is on hold.</param>
    public static Task<Clearance> ClearRemovedAsync(
        DeletionGate gate, MailCopy before, MailCopy after, DeletionTerms terms, Func<StoredMessage, string> hintOf,
        CancellationToken stop)
    {
        var links = after.Messages.Select(message => message.Link).ToHashSet();
        var ids = after.Folders.Select(folder => folder.Id).ToHashSet();
        var folders = before.Folders.Select(folder => folder with { IsDisplaced = !ids.Contains(folder.Id) });
        var going = new MailCopy([.. folders], before.Scripts).Only((_, message) => !links.Contains(message.Link));

        var sizes = going.Messages.Select(message => message.Entry.Size).ToHashSet();
        var hints = going.Messages.Select(hintOf).ToHashSet();
        var twins = after.Only((_, message) => sizes.Contains(message.Entry.Size) && hints.Contains(hintOf(message)));

        var wereUidsReused = before.Folders.Any(folder => folder.IsDisplaced);
        var keepsSome = before.Messages.Any(message => links.Contains(message.Link));
        terms = terms with { IsInDoubt = terms.IsInDoubt || wereUidsReused, IsPart = keepsSome };
        return gate.ClearAsync(going, gate.Reader.Digest(twins, stop), terms, stop);
    }

    // A fenced copy does not change, so it is the record of what its move has copied. Older fences do not tell of gaps.
    private static bool WasAllCopied(ForwardingRecord fence) => fence is { Time: not null, HasGaps: false };

    private static bool IsMoveBackInDoubt(StoredMove record)
    {
        if (record is not { Fence: { } fence, Stage: { } stage })
        {
            return true;
        }

        var hasSourceForgottenMove = stage.Source == fence.To.Store && stage.SourceActivated != fence.Move;
        return !WasAllCopied(fence) || stage.HasGaps || hasSourceForgottenMove;
    }
}
