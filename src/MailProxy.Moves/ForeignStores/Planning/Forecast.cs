using MailProxy.Moves.ForeignStores.Targets;

namespace MailProxy.Moves.ForeignStores.Planning;

/// <summary>Says before a move what the user will notice, and refuses what cannot work.</summary>
/// <param name="isDryRun">True to try also what the move itself would find out before the hold.</param>
internal sealed class Forecast(MoveRecord move, Account source, ICopyTarget target, SieveTools sieve, MoveLosses losses, bool isDryRun)
{
    private const int Named = 5;

    private readonly List<MoveNote> _notes = [];

    public static MoveNote OfScript(string name, string store, string why) =>
        new(MoveCauses.Scripts, $"The Sieve script '{PrintableText.Of(name)}' will not run at {store}: {why.TrimEnd('.')}.");

    /// <param name="octets">The quota; 0 if there is none. So for <paramref name="messages"/>.</param>
    public static IEnumerable<MoveNote> OfQuota(Mailbox mail, string store, long octets, long messages)
    {
        var all = mail.Folders.SelectMany(folder => folder.Messages);
        var isFull = (octets > 0 && all.Sum(message => (long)message.Size) >= octets) || (messages > 0 && all.Count() >= messages);
        var text = $"The mail exceeds the user's quota at {store}. It is copied, but new mail will bounce. Raise that quota first.";
        return isFull ? [new(MoveCauses.Quota, text)] : [];
    }

    /// <summary>Returns null if there are no names.</summary>
    public static string? NameFirst(List<string> names) => names.Count == 0 ? null
        : string.Join(", ", names.Take(Named).Select(name => PrintableText.Of(name)))
            + (names.Count > Named ? $", and {names.Count - Named} more" : "");

    /// <summary>Names the first messages for which something is true. Returns null if there are none.</summary>
    public static string? NameMessages(Mailbox mail, Func<Message, bool> isMeant) => NameFirst(
        [.. mail.Folders.SelectMany(folder => folder.Messages.Where(isMeant).Select(message => $"UID {message.Uid} of {folder.Path}"))]);

    /// <exception cref="MoveException">The move would fail.</exception>
    public async Task<MovePreview> MakeAsync(CancellationToken stop)
    {
        var mail = (await source.ReadAsync(stop)).WithoutMark();
        var shared = await source.ByImapAsync(session => SharedFolders.FindAsync(session, mail, source.Name, stop), stop);
        var plan = await target.PlanAsync(mail, stop);
        plan.RequireFit(move.To);
        if (plan.Way != CopyWay.Dsync)
        {
            await RequireHiddenAcceptedAsync(plan, stop);
            RequireRightsAccepted(shared);
            await RequireAnnotationsAcceptedAsync(mail, stop);
        }

        if (isDryRun)
        {
            await target.TryPathAsync(mail, isShared: shared.Count > 0, stop);
        }

        NoteFolders(plan, shared);
        var scripts = await NoteScriptsAsync(plan, stop);
        _notes.AddRange(await target.ForetellAsync(plan, scripts, stop));
        if (isDryRun && await OfUidlsAsync(plan, stop) is { } uidls)
        {
            _notes.Add(new(MoveCauses.Pop3Ids, uidls));
        }

        if (isDryRun)
        {
            _notes.AddRange(source.Skipped.Select(one => new MoveNote(MoveCauses.Damaged, $"{one} is damaged, and would stay behind.")));
        }

        var messages = mail.Folders.SelectMany(folder => folder.Messages);
        return new(move.User, move.From, move.To, messages.Count(), messages.Sum(message => (long)message.Size), _notes.ConvertAll(note => note.Text))
        {
            Findings = _notes,
        };
    }

    /// <summary>Call this after the last pass. The user may have shared or annotated a folder during the copy.</summary>
    public async Task RequireStillAcceptedAsync(Mailbox mail, CancellationToken stop)
    {
        if (move.FromKind != StoreKind.Reference && (await target.PlanAsync(mail, stop)).Way != CopyWay.Dsync)
        {
            RequireRightsAccepted(await source.ByImapAsync(session => SharedFolders.FindAsync(session, mail, source.Name, stop), stop));
            await RequireAnnotationsAcceptedAsync(mail, stop);
        }
    }

    // Only dsync carries rights, and the folders that they hide.
    private async Task RequireHiddenAcceptedAsync(FolderPlan plan, CancellationToken stop)
    {
        if (NameFirst([.. plan.Source.Folders.Where(folder => folder.IsUnlisted).Select(folder => folder.Path)]) is { } hidden)
        {
            _notes.Add(losses.Accept(MoveCauses.Rights, $"An ACL hides these folders, and at {move.To} the user could see and delete them: {hidden}"));
        }

        if (source.Hidden is { CanListDisk: false } && await source.Doveadm!.ReadRightsAsync(source.Name, ["INBOX"], stop) is not null)
        {
            _notes.Add(losses.Accept(MoveCauses.Rights, $"With the layout of {move.From}, a folder that an ACL hides is not found, and would stay behind"));
        }
    }

    private void RequireRightsAccepted(Dictionary<Folder, string> shared)
    {
        if (NameFirst([.. shared.Select(folder => $"{folder.Key.Path} ({folder.Value})")]) is { } names)
        {
            _notes.Add(losses.Accept(MoveCauses.Rights, $"Other people's rights on these folders are not copied: {names}. Set them again after the move"));
        }
    }

    private async Task RequireAnnotationsAcceptedAsync(Mailbox mail, CancellationToken stop)
    {
        var annotated = await source.ByImapAsync(session => FolderSettings.FindAnnotatedAsync(session, mail, stop), stop);
        if (NameFirst(annotated) is { } names && !await target.TakesAnnotationsAsync(stop))
        {
            _notes.Add(losses.Accept(
                MoveCauses.Annotations,
                $"These folders have annotations, and {move.To} offers no METADATA: {names}. Only a Dovecot can, with the lines of docs/moving-in.md"));
        }
    }

    private void NoteFolders(FolderPlan plan, Dictionary<Folder, string> shared)
    {
        if (NameFirst([.. plan.Renamed.Select(folder => $"{folder.UnicodeName} (to {plan.NameOf(folder.UnicodeName)})")]) is { } names)
        {
            _notes.Add(new(MoveCauses.Names, $"These folders get other names, so mail clients fetch them again: {names}."));
        }

        if (plan is { Way: CopyWay.Imapc, Source.Prefix.Length: > 0, Source.Folders.Count: > 1 })
        {
            var level = PrintableText.Of(plan.Source.Naming.Prefix[..^1]);
            _notes.Add(new(MoveCauses.Names, $"Unless {move.To} has imapc_list_prefix = {level}, each folder there gets the further level {level}."));
        }

        foreach (var prefix in plan.Source.Foreign)
        {
            _notes.Add(new(MoveCauses.NotOwn, $"The folders in '{PrintableText.Of(prefix)}' are not the user's own, and are not copied."));
        }

        foreach (var (folder, others) in shared)
        {
            _notes.Add(new(
                MoveCauses.Sharing,
                $"The folder {PrintableText.Of(folder.Path)} is shared with {others}. Those who stay at {move.From} see only its old copy. "
                + $"Bring over what they add there with 'mailproxy user merge {ShellWord.Of(move.User)} --from {move.From}'."));
        }
    }

    private async Task<Scripts?> NoteScriptsAsync(FolderPlan plan, CancellationToken stop)
    {
        var scripts = await source.HandWritten.ReadWithOthersAsync(plan, _notes.Add, stop);
        if (plan.Way == CopyWay.Dsync && !source.HasSieve && plan.Renamed.Any())
        {
            _notes.Add(new(
                MoveCauses.Scripts,
                $"Sieve scripts are copied unchanged, and may miss those folders, because {move.From} registers no port for them."));
        }

        if (plan.Way != CopyWay.Dsync && !source.HasSieve)
        {
            var which = scripts is null ? "Sieve scripts" : "Sieve scripts other than the active one";
            var loss = $"{which} are not copied, because {move.From} registers no port for them";

            // Another server without that service has no scripts. A Dovecot runs them all the same.
            var count = source.Doveadm is { } doveadm ? await doveadm.CountScriptsAsync(source.Name, stop) : 0;
            var isLost = count is null || count > (scripts?.All.Count ?? 0);
            _notes.Add(isLost ? losses.Accept(MoveCauses.Scripts, $"{loss}. Register its port sieve") : new(MoveCauses.Scripts, $"{loss}."));
        }

        if (scripts is null)
        {
            return null;
        }

        var followed = new ScriptPlan(scripts, plan, copy: null, sieve);
        if (NameFirst(followed.Changed.ConvertAll(rule => $"{rule}")) is { } changed)
        {
            var cause = target.TakesScripts ? MoveCauses.RulesFollow : MoveCauses.Scripts;
            _notes.Add(new(cause, target.TakesScripts
                ? $"These rules get the folders' new names, and each script's original is kept: {changed}."
                : $"These rules will miss their folders, and cannot be changed, because {move.To} registers no port for scripts: {changed}."));
        }

        if (NameFirst(followed.Unknown.ConvertAll(rule => $"{rule}")) is { } unknown)
        {
            _notes.Add(new(
                MoveCauses.Scripts,
                $"These rules make a folder's name of variables, and may miss it at {move.To}. Change them by hand: {unknown}."));
        }

        return followed.Wanted;
    }

    private async Task<string?> OfUidlsAsync(FolderPlan plan, CancellationToken stop)
    {
        if (!source.HasPop3 || plan.Source.Inbox is not { Messages.Count: > 0 } inbox)
        {
            return null;
        }

        const string Otherwise = "the move needs --accept-new-uidls, and mail clients that leave mail on the server fetch it again.";
        if (!target.ProvesUidls)
        {
            return $"{move.To} registers no port for POP3, so its POP3 ids cannot be compared. Register that port. Otherwise {Otherwise}";
        }

        try
        {
            // dsync needs no matching of ids and messages, which reads each header.
            var format = plan.Way == CopyWay.Dsync ? UidlMatch.FormatOf(inbox, await source.ReadUidlsAsync(stop))
                : (await new UidlMatch(source).ReadAsync(inbox, stop))?.Format;
            var setting = await target.SettingForUidlsAsync(format, stop);
            return setting is null ? null : $"POP3 ids are kept only if {move.To} has {setting}. Otherwise {Otherwise}";
        }
        catch (MoveException exception)
        {
            return $"Some POP3 ids cannot be kept ({exception.Message}). If that stays so, {Otherwise}";
        }
    }
}
