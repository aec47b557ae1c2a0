namespace MailProxy.Moves.ForeignStores.Targets;

/// <summary>Asks a Dovecot before a move what it can take.</summary>
internal sealed class DovecotFitness(Account source, Account target, Doveadm doveadm, CopyWay way)
{
    // Of one name on the disk (NAME_MAX). A shorter name in IMAP cannot exceed it, even if each character is escaped.
    private const int MaxFileName = 255;
    private const int SafeName = MaxFileName / 3 - 1;
    private const int FoldersAtOnce = 200;

    // With doveadm's default vsz_limit of 256 MB, imapc has copied 45 MB, and failed at 70 MB.
    private const uint LargeMessage = 45_000_000;

    // As in docs/moving-in.md.
    private const string OldPop3Inbox = "POP3-OLD/INBOX";

    private bool _migratesUidls;
    private Naming? _naming;
    private bool? _losesDots;

    public async Task<FolderPlan> PlanAsync(Mailbox mail, CancellationToken stop)
    {
        _naming ??= await target.ByImapAsync(session => session.ReadNamingAsync(stop), stop);
        var hasDots = mail.Folders.Any(folder => folder.Path.Contains('.', StringComparison.Ordinal));
        if (_losesDots is null && hasDots && _naming.Separator != '.')
        {
            // Maildir++ has dots between the levels.
            var paths = await target.Files!.PathsAsync("dir", [$"{_naming.Prefix}a.b"], stop);
            _losesDots = paths.Exists(path => path.EndsWith("/.a.b", StringComparison.Ordinal));
        }

        var plan = new FolderPlan(mail, _naming with { LosesDots = _losesDots == true }, way);
        return plan with { TooLong = await FindTooLongAsync(plan, stop) };
    }

    /// <summary>Lets the new Dovecot log in at the old store, and looks for the plugins that the copy needs.</summary>
    /// <exception cref="MoveException">The copy would fail.</exception>
    public async Task TryPathAsync(Mailbox mail, bool isShared, TimeProvider time, CancellationToken stop)
    {
        await RequirePathAsync(time, stop);
        if (way == CopyWay.Imapc)
        {
            await TryPop3Async(time, stop);
        }

        if (way != CopyWay.Dsync || await target.ByImapAsync(session => session.OffersAsync(["METADATA"], stop), stop))
        {
            return;
        }

        var lacksRights = isShared && !await target.ByImapAsync(session => session.OffersAsync(["ACL"], stop), stop);
        if (lacksRights || await source.ByImapAsync(session => FolderSettings.FindAnnotatedAsync(session, mail, stop), stop) is { Count: > 0 })
        {
            var (what, capability) = lacksRights ? ("rights for others", "ACL") : ("annotations", "METADATA");
            throw new MoveException(
                $"the folders have {what}, and {target.Node.Id} offers no {capability}, "
                + "so dsync would fail. Add the lines for rights and annotations there (docs/moving-in.md)")
            {
                Cause = MoveCauses.Plugin,
            };
        }
    }

    /// <exception cref="MoveException">The new Dovecot does not reach the user's mail at the old store.</exception>
    public async Task RequirePathAsync(TimeProvider time, CancellationToken stop)
    {
        var from = await CopySource.FindAsync(source, doveadm, stop);
        if (await CopyPath.FindProblemAsync(doveadm, target.Name, from, time, stop) is { } why)
        {
            throw new MoveException($"{target.Node.Id} does not reach {source.Node.Id} ({why}) by {from.Advice}") { Cause = MoveCauses.Path };
        }
    }

    /// <exception cref="MoveException">The store cannot take the INBOX, or refuses a message of this size.</exception>
    public async Task<List<MoveNote>> ForetellAsync(FolderPlan plan, CancellationToken stop)
    {
        var (mail, store) = (plan.Source, target.Node.Id);
        if (way == CopyWay.Imapc && plan.Target.Prefix == $"INBOX{plan.Target.Separator}" && await doveadm.VersionAsync(stop) == DovecotVersion.V23)
        {
            throw new MoveException(
                $"{store} has the prefix '{plan.Target.Prefix}', with which imapc of Dovecot 2.3 leaves the INBOX out. "
                + "Remove the prefix, or use 2.4")
            {
                Cause = MoveCauses.Names,
            };
        }

        var (largest, octets, messages) = await target.ByImapAsync(session => ReadLimitsAsync(session, stop), stop);
        if (largest > 0 && Forecast.NameMessages(mail, message => message.Size > largest) is { } refused)
        {
            throw new MoveException($"{store} takes no message of more than {largest} bytes: {refused}. Raise quota_mail_size there")
            {
                Cause = MoveCauses.Size,
            };
        }

        List<MoveNote> notes = [.. Forecast.OfQuota(mail, store, octets, messages)];
        if (plan.TroublesOldDsync && await doveadm.VersionAsync(stop) == DovecotVersion.V23)
        {
            notes.Add(new(
                MoveCauses.Separator,
                $"If {store} has Dovecot 2.3.19 or 2.3.20 and the user has ever deleted a folder, dsync runs out of memory there. "
                + "Give both stores the same separator."));
        }

        // The NEWS of Dovecot 2.3.21 name this regression. No command tells 2.3.19 from other releases of 2.3.
        var withPercent = mail.Folders.Select(folder => folder.Path).Where(path => path.Contains('%', StringComparison.Ordinal));
        if (way == CopyWay.Dsync && Forecast.NameFirst([.. withPercent]) is { } names && await doveadm.VersionAsync(stop) == DovecotVersion.V23)
        {
            notes.Add(new(
                MoveCauses.Names,
                $"If {store} has Dovecot 2.3.19 or 2.3.20, its dsync mishandles a % in a name. The hold then gets longer, or the move fails and is undone. "
                + $"Rename these folders first: {names}."));
        }

        if (way == CopyWay.Imapc && Forecast.NameMessages(mail, message => message.Size > LargeMessage) is { } large)
        {
            notes.Add(new(
                MoveCauses.Size,
                $"The move fails at these large messages, unless {store} has the vsz_limit of docs/moving-in.md: {large}."));
        }

        if (Forecast.NameMessages(mail, message => message.HasOddDate) is { } odd)
        {
            notes.Add(new(
                MoveCauses.Dates,
                $"Dovecot cannot keep a date of arrival up to 1970 or from 2038 on, so these messages may get another: {odd}."));
        }

        return notes;
    }

    /// <summary>Returns null if Dovecot's default gives these ids.</summary>
    /// <param name="format">One of <see cref="KeptUidls.Formats"/>, or null.</param>
    public async Task<string?> SettingForUidlsAsync(string? format, CancellationToken stop)
    {
        if (_migratesUidls)
        {
            return null;
        }

        if (format is not ("cyrus" or "own"))
        {
            return format == "dovecot" ? null : way == CopyWay.Dsync ? "the same pop3_uidl_format" : "the plugin pop3_migration";
        }

        return "pop3_uidl_format = " + (format, await doveadm.VersionAsync(stop)) switch
        {
            ("cyrus", DovecotVersion.V23) => "%v.%u",
            ("cyrus", _) => "%{uidvalidity}.%{uid}",
            (_, DovecotVersion.V23) => "%Xv.%Xu",
            _ => "%{uidvalidity | hex}.%{uid | hex}",
        };
    }

    // RFC 7889 and RFC 9208. Each is 0 if there is no limit.
    private static async Task<(long Largest, long Octets, long Messages)> ReadLimitsAsync(ImapSession session, CancellationToken stop)
    {
        const string AppendLimit = "APPENDLIMIT=";
        var offered = await session.Imap.CapabilitiesAsync(stop);
        var appendLimit = offered.FirstOrDefault(word => word.StartsWith(AppendLimit, StringComparison.OrdinalIgnoreCase));
        var largest = NumberOf(appendLimit?[AppendLimit.Length..]);
        var limits = new List<IReadOnlyList<ImapData>>();
        if (offered.Contains("QUOTA"))
        {
            await session.Imap.RunAsync(
                "GETQUOTAROOT INBOX", "QUOTA", data => limits.AddRange(data is [_, var list] ? list.Items.Chunk(3) : []), stop);
        }

        long LeastOf(string resource) => limits.Where(limit => limit.Count == 3 && limit[0].Is(resource))
            .Select(limit => NumberOf(limit[2].Text)).DefaultIfEmpty().Min();
        return (largest, LeastOf("STORAGE") * 1024, LeastOf("MESSAGE"));

        static long NumberOf(string? text) => long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : 0;
    }

    private async Task TryPop3Async(TimeProvider time, CancellationToken stop)
    {
        // Only a folder of the user's own has a path.
        if ((await target.Files!.PathsAsync("mailbox", [OldPop3Inbox], stop)).Exists(path => path.Contains("POP3-OLD", StringComparison.Ordinal)))
        {
            return;
        }

        var since = time.GetUtcNow();
        JsonObject question = new() { ["user"] = target.Name, ["field"] = new JsonArray("messages"), ["mailboxMask"] = new JsonArray(OldPop3Inbox) };
        var answer = await doveadm.RunAsync("mailboxStatus", question, stop);
        _migratesUidls = answer.Rows is JsonArray { Count: 1 };
        if (answer.Exit == Doveadm.TemporaryFailure)
        {
            var why = (await doveadm.ErrorAsync(target.Name, stop, since)).Text;
            throw new MoveException(
                $"{target.Node.Id} does not reach {source.Node.Id} by pop3c{why}. Check pop3c_host and its other lines (docs/moving-in.md)")
            {
                Cause = MoveCauses.Path,
            };
        }
    }

    private async Task<List<Folder>> FindTooLongAsync(FolderPlan plan, CancellationToken stop)
    {
        var found = new List<Folder>();
        foreach (var folders in plan.Source.Folders.Where(folder => folder.Name.Length > SafeName).Chunk(FoldersAtOnce))
        {
            var questions = folders.Select(folder => DovecotFiles.PathQuestion(target.Name, "dir", Folder.Encode(plan.NameOf(folder.UnicodeName))));
            foreach (var (folder, answer) in folders.Zip(await doveadm.RunAsync([.. questions], stop)))
            {
                var path = answer.Rows is JsonArray and [JsonObject row] ? $"{row["path"]}" : "";
                if (path.Split('/').Any(part => Encoding.UTF8.GetByteCount(part) > MaxFileName))
                {
                    found.Add(folder);
                }
            }
        }

        return found;
    }
}
