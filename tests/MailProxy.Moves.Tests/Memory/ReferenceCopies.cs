using System.Buffers.Binary;
using System.Text.Json;
using MailProxy.Moves.ForeignStores;
using static MailProxy.Moves.Tests.Memory.ReferenceSteps;

namespace MailProxy.Moves.Tests.Memory;

/// <summary>The rules of the real store's <c>UserExport</c>, <c>UserPull</c> and <c>UserPush</c>. A pull takes no time.</summary>
internal sealed class ReferenceCopies(MemoryReferenceStore store)
{
    private const string Pushed = "pushed:";

    private readonly Dictionary<string, PullProgress> _pulls = [];

    public ExportHead Head(string user, string move)
    {
        var stored = store.Disk[user];
        var state = store.Steps.State(user);
        var names = stored.Folders.Select(one => new ExportedName(
            one.Key, (byte)one.Value.Use, one.Value.Id, one.Value.UidValidity, one.Value.UidNext, one.Value.HighestModSeq)).ToList();
        var lastValidity = names.Select(name => name.UidValidity).DefaultIfEmpty().Max();
        var hold = state.Move == move ? state.Hold : null;
        var scripts = stored.Scripts.Texts.IsEmpty ? null : stored.Scripts;
        var head = new ExportHead(user, store.Id, hold, lastValidity, names, [.. stored.Subscriptions], scripts, [], stored.Uidls);
        return head with { Run = store.Run, ActivatedMove = stored.Activated };
    }

    public StoredFolder Folder(string user, ulong number) => store.Disk[user].Folders.Values.FirstOrDefault(folder => folder.Id == number)
        ?? throw new StoreMoveException(HttpStatusCode.NotFound, "There is no such mailbox.");

    public PullProgress Progress(string user, string move) =>
        _pulls.GetValueOrDefault(user) is { } pull && pull.Move == move ? pull : Blank(move, PullPhase.None);

    public PullProgress Pull(string user, PullRequest request)
    {
        var from = new Uri(request.From);
        RequireValid(from is { Scheme: "https", PathAndQuery: "/" }, "the source");
        var stage = store.Steps.BeginStage(user, request.Move, from.AbsoluteUri);
        if (store.Network.Reach(from.Host) is MemoryReferenceStore source && (stage.Source ?? source.Id) == source.Id)
        {
            var head = source.Copies.Head(user, request.Move);
            var run = stage.Source is null ? head.Run : stage.Run;
            Write(user, stage with { Source = source.Id, Run = run, SourceActivated = head.ActivatedMove });
            _pulls[user] = Fetch(user, request, source);
        }
        else
        {
            _pulls[user] = Blank(request.Move, PullPhase.Failed) with { Error = "The source is down, or another store." };
        }

        return Blank(request.Move, PullPhase.Running);
    }

    public PushedMailbox ListPushed(string user, string move, ulong number, uint validity, bool withDigests)
    {
        var copy = OpenPushed(user, move, number, validity);
        var digests = withDigests ? store.Gate.Digest(copy) : null;
        var messages = copy.Messages.Select(one => new PushedMessage(one.Key, one.Value.ModSeq, one.Value.Flags) { Digest = digests?[one.Key] });
        return new(copy.UidNext, copy.HighestModSeq, [.. messages]);
    }

    public UserMoveState Push(string user, string move, ulong number, uint validity, ReadOnlySpan<byte> body)
    {
        var copy = OpenPushed(user, move, number, validity);
        while (!body.IsEmpty)
        {
            var content = TakePiece(ref body);
            var record = JsonSerializer.Deserialize(TakePiece(ref body), MoveJson.Default.PushedMessage);
            RequireValid(record is { Uid: > 0, ModSeq: > 0 }, "a message's record");
            var message = copy.Messages.GetValueOrDefault(record.Uid);
            if (content is not null)
            {
                RequireValid(record.InternalDate is not null, "a new message without its date");
                Displace(user, number, copy, record.Uid);
                message = new(store.Network.NextNumber(), Encoding.Latin1.GetString(content), "", record.InternalDate.Value);
            }

            RequireValid(message is not null, "a new message without its content");
            message = message with { Flags = StoredMessage.Sorted(record.Flags), ModSeq = record.ModSeq };
            copy = copy with { Messages = copy.Messages.SetItem(record.Uid, message) };
        }

        Write(user, number, copy);
        return store.Steps.State(user);
    }

    public UserMoveState EndPush(string user, string move, PushEnd end)
    {
        store.Steps.BeginStage(user, move, Pushed);
        var names = end.Names.Select(name => name.Name).ToList();
        RequireValid(names.Concat(end.Subscriptions).All(name => StoreLimits.NameOf(name) == name), "a name");
        RequireValid(names.Distinct().Count() == names.Count, "two folders with one name");
        RequireValid(end.Scripts?.IsValid != false && end.Uidls?.IsValid != false, "the scripts or the POP3 ids");
        var scripts = end is { Hold: null, Scripts: null } ? StageOf(user).Head?.Scripts : end.Scripts;
        var head = new ExportHead(user, Pushed, end.Hold, 0, end.Names, end.Subscriptions, scripts, null, end.Uidls);
        foreach (var name in end.Names.Where(name => name.Mailbox != 0))
        {
            var uids = Open(user, name.Mailbox, name.UidValidity).Messages.Keys;
            RequireValid(end.IsAsCompared(name.Mailbox, uids), "a copy that has changed since it was compared");
        }

        return store.Steps.State(user, Finish(user, head, end.Removed, end.HasGaps));
    }

    private static PullProgress Blank(string move, PullPhase phase) => new(move, phase, null, 0, 0, 0, 0, 0, 0, 0, 0, null);

    private static byte[]? TakePiece(ref ReadOnlySpan<byte> body)
    {
        RequireValid(BinaryPrimitives.TryReadInt32BigEndian(body, out var length) && length <= body.Length - 4, "a length");
        var piece = length < 0 ? null : body.Slice(4, length).ToArray();
        body = body[(4 + Math.Max(0, length))..];
        return piece;
    }

    private PullProgress Fetch(string user, PullRequest request, MemoryReferenceStore source)
    {
        var head = source.Copies.Head(user, request.Move);
        var progress = Blank(request.Move, PullPhase.Done);
        var removed = new Dictionary<ulong, uint[]>();
        var hasRestarted = StageOf(user).Head is { } last && last.Run != head.Run;
        foreach (var (name, original) in source.Disk[user].Folders)
        {
            var copy = Open(user, original.Id, original.UidValidity);
            var mayBePutBack = hasRestarted || original.UidNext < copy.UidNext || original.HighestModSeq < copy.HighestModSeq;
            var since = mayBePutBack || copy.HighestModSeq == 1 ? 0 : copy.HighestModSeq;
            if (!mayBePutBack && copy.UidNext == original.UidNext && copy.HighestModSeq == original.HighestModSeq)
            {
                continue;
            }

            if (!request.SkipDamaged && original.Messages.Any(one => one.Value.ModSeq <= since && !copy.Messages.ContainsKey(one.Key)))
            {
                since = 0;
            }

            foreach (var (uid, message) in original.Messages.Where(one => one.Value.ModSeq > since))
            {
                if (source.Damaged.Contains(message.Body))
                {
                    progress = progress with { Damaged = [.. progress.Damaged ?? [], $"{name}, UID {uid}: It cannot be read."] };
                    continue;
                }

                if (copy.Messages.GetValueOrDefault(uid)?.Content != message.Content)
                {
                    Displace(user, original.Id, copy, uid);
                    progress = progress with { Messages = progress.Messages + 1, Octets = progress.Octets + message.Content.Length };
                }

                copy = copy with { Messages = copy.Messages.SetItem(uid, message) };
            }

            Write(user, original.Id, copy);
            removed[original.Id] = [.. copy.Messages.Keys.Except(original.Messages.Keys)];
        }

        if (progress.Damaged is not null && !request.SkipDamaged)
        {
            return progress with { Phase = PullPhase.Failed, Error = "Messages are damaged at the source." };
        }

        var files = Finish(user, head, removed, hasGaps: progress.Damaged is not null).Files;
        return progress with { Hold = head.Hold, SetAside = files.Count == 0 ? null : files };
    }

    private DeletionResult Finish(string user, ExportHead head, IReadOnlyDictionary<ulong, uint[]> removed, bool hasGaps)
    {
        var folders = ImmutableDictionary.CreateBuilder<ulong, StoredFolder>();
        foreach (var name in head.Names.Where(name => name.Mailbox != 0))
        {
            RequireValid(name is { UidValidity: > 0, UidNext: > 0, HighestModSeq: > 0 } && !folders.ContainsKey(name.Mailbox), "a folder");
            var copy = Open(user, name.Mailbox, name.UidValidity).Expunge(removed.GetValueOrDefault(name.Mailbox) ?? []);
            RequireValid(copy.Messages.Keys.All(uid => uid < name.UidNext), "UIDNEXT");
            folders[name.Mailbox] = copy with { UidNext = name.UidNext, HighestModSeq = name.HighestModSeq };
        }

        var after = StageOf(user) with { Folders = folders.ToImmutable(), Displaced = [], Head = head, Hold = head.Hold };
        var result = store.Gate.ClearRemoved(user, after, hasGaps);
        Write(user, after with { HasGaps = after.HasGaps || hasGaps });
        return result;
    }

    private void Displace(string user, ulong number, StoredFolder copy, uint uid)
    {
        if (copy.Messages.TryGetValue(uid, out var message))
        {
            Displace(user, number, new(store.Network.NextNumber(), copy.UidValidity) { Messages = copy.Messages.Clear().Add(uid, message) });
        }
    }

    private void Displace(string user, ulong number, StoredFolder folder) =>
        Write(user, StageOf(user) with { Displaced = StageOf(user).Displaced.Add((number, folder)) });

    private StoredFolder OpenPushed(string user, string move, ulong number, uint validity)
    {
        RequireValid(number > 0 && validity > 0, "the mailbox");
        store.Steps.BeginStage(user, move, Pushed);
        return Open(user, number, validity);
    }

    private StoredFolder Open(string user, ulong number, uint validity)
    {
        if (StageOf(user).Folders.GetValueOrDefault(number)?.UidValidity != validity)
        {
            if (StageOf(user).Folders.TryGetValue(number, out var other))
            {
                Displace(user, number, other);
            }

            Write(user, number, new(store.Network.NextNumber(), validity));
        }

        return StageOf(user).Folders[number];
    }

    private StoredStage StageOf(string user) => store.Disk[user].Stage!;

    private void Write(string user, ulong number, StoredFolder copy) =>
        Write(user, StageOf(user) with { Folders = StageOf(user).Folders.SetItem(number, copy) });

    private void Write(string user, StoredStage stage) => store.Disk[user] = store.Disk[user] with { Stage = stage };
}
