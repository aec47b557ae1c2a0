using MailProxy.Moves.ForeignStores;
using MailProxy.Store.Engine.Moves;
using static MailProxy.Moves.Tests.Memory.ReferenceDisk;

namespace MailProxy.Moves.Tests.Memory;

/// <summary>Asks the real <see cref="DeletionGate"/>, as the real store's steps do, and reads copies with the real reader.</summary>
internal sealed class ReferenceGate(MemoryReferenceStore store)
{
    private readonly ReferenceDisk _disk = new(store);
    private readonly PreparedGates _prepared = new(store.Network.Time);

    public DeletionResult ClearOld(string user, DeletionRequest request)
    {
        var terms = DeletionCases.OfPurge(RecordOf(user).Fence!, request);
        var gate = new DeletionGate(user, _disk);
        if (request is { IsDryRun: true })
        {
            return gate.Foretell(_disk.ListOwn(user), request.Live, terms, default);
        }

        return Ask(() => gate.ClearAsync(_disk.ListOwn(user), request.Live, terms, default));
    }

    public DeletionResult ClearStaged(string user, LiveMail? source)
    {
        var stage = RecordOf(user).Stage!;
        source ??= store.SourceOf(store.Disk[user].Stage!)?.Gate.Digest(user) ?? DeletionCases.NoProof;
        var gate = _prepared.Take(user, stage.Move) ?? new(user, _disk);
        return Ask(() => gate.ClearAsync(Staged(user), source, DeletionCases.OfDrop(stage, source), default));
    }

    public DeletionResult ClearReplaced(string user, string move, bool isEarly)
    {
        var gate = _prepared.Take(user, move) ?? new(user, _disk);
        if (isEarly)
        {
            _prepared.Put(user, move, gate);
        }

        return Ask(() => DeletionCases.ClearReplacedAsync(gate, RecordOf(user), _disk.ListOwn(user), () => Staged(user), isEarly, default));
    }

    public DeletionResult ClearRemoved(string user, StoredStage after, bool hasGaps)
    {
        var before = _disk.ListStaged(store.Disk[user].Stage, after.Head);
        return Ask(() => DeletionCases.ClearRemovedAsync(
            new(user, _disk), before, _disk.ListStaged(after), DeletionCases.OfPass(after.Run, after.Head!.Run, hasGaps), _ => "", default));
    }

    public DeletionResult ClearAll(string user) =>
        Ask(() => new DeletionGate(user, _disk).ClearAsync(_disk.ListOwn(user), DeletionCases.NoProof, new(IsInDoubt: true), default));

    public Holding HoldingOf(string user)
    {
        static MailSize Weigh(MailCopy copy) => new(
            copy.Messages.Count(), copy.Messages.Sum(one => one.Entry.Size), copy.Messages.Max(one => (DateTimeOffset?)one.Entry.InternalDate));
        var stored = store.Disk[user];
        var own = Weigh(_disk.ListOwn(user)) with { Scripts = stored.Scripts.Texts.Count };
        return new(user)
        {
            Own = stored.Folders.IsEmpty && own.IsEmpty ? null : own,
            Inbox = stored.Folders.TryGetValue("INBOX", out var inbox) ? new(inbox.UidValidity, inbox.UidNext) : null,
            Staged = stored.Stage is null ? null : Weigh(Staged(user)),
            RefersTo = stored.Fence?.To.Store,
            MergedInto = stored.Fence?.MergedInto,
        };
    }

    public KeptCopies Describe(string user)
    {
        var own = _disk.ListOwn(user);
        OldCopySize? old = null;
        if (store.Disk[user].Fence is { } fence && own.Folders.Count + own.Scripts.Texts.Count > 0)
        {
            old = new(fence.Time, own.Messages.Count(), own.Messages.Sum(message => message.Entry.Size));
        }

        return new(old, !Staged(user).IsEmpty) { IsMaildirBehind = false, HasMaildirs = false };
    }

    public IReadOnlyDictionary<uint, UInt128> Digest(StoredFolder folder) =>
        new CopyReader("", _disk).Digest(new([_disk.List("", folder)], UserScripts.None), default).Folders[0].Messages;

    public ListedPage List(StoredFolder folder)
    {
        var entries = _disk.List("", folder).Messages.Select(message => message.Entry);
        return new([.. entries.Select(one => new ListedMessage(one.Uid, one.Size))], true);
    }

    public byte[] ReadMail(string user) => Done(TarAsync(new CopyReader(user, _disk).ReadBoth(_disk.ListOwn(user), Staged(user), default)));

    private static DeletionResult Ask(Func<Task<Clearance>> clear) => Done(clear()).Result;

    private LiveMail Digest(string user) => new CopyReader(user, _disk).Digest(_disk.ListOwn(user), default) with { Run = store.Run };

    private MailCopy Staged(string user) => _disk.ListStaged(store.Disk[user].Stage);

    private StoredMove RecordOf(string user)
    {
        var stored = store.Disk[user];
        return new(
            stored.Fence is { } fence ? new(fence.Move, fence.Hold, fence.To, fence.IsPurged, fence.Time, fence.HasGaps) : null,
            stored.Stage is { } stage
                ? new(stage.Move, stage.From, stage.Hold, stage.Source, 0, stage.Run, stage.SourceActivated, stage.HasGaps)
                : null,
            stored.Activated);
    }
}
