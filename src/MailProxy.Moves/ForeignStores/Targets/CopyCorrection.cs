namespace MailProxy.Moves.ForeignStores.Targets;

/// <summary>
/// Gives a Dovecot's copy the subscriptions, rights and annotations of the original. dsync learns of their changes only from logs,
/// which rotate, and loses the subscription of a renamed folder.
/// </summary>
internal sealed class CopyCorrection(Account source, Account target, MoveLosses losses, TextWriter output)
{
    /// <param name="isNative">False if the old store is another kind of server, whose names of users and groups may mean others here.</param>
    /// <exception cref="MoveException">The new store refuses a correction, and the operator has not accepted that.</exception>
    public async Task RunAsync(Mailbox original, Mailbox copy, bool isNative, CancellationToken stop)
    {
        var pairs = original.Folders.Select(folder => new FolderPair(folder, FolderPlan.CopyOf(folder, copy)!))
            .Where(pair => pair.Copy is not null).ToList();
        var changes = SubscriptionChanges(original, copy, pairs).ToList();

        // A reference store has neither rights nor annotations, so those of an old copy must not come back.
        var hasNone = StoreKinds.Of(source.Node) == StoreKind.Reference;
        var both = await Task.WhenAll(
            ReadAsync(source, pairs.Select(pair => pair.Original), isNative, stop),
            ReadAsync(target, pairs.Select(pair => pair.Copy), isNative || hasNone, stop));
        var settings = pairs.ConvertAll(
            pair => (Pair: pair, Wanted: hasNone ? new([], []) : both[0][pair.Original.Name], Present: both[1][pair.Copy.Name]));
        changes.AddRange(
            from one in settings
            from change in one.Present.ChangesTo(one.Wanted, one.Pair.Copy.Name)
            select new Change(change.Cause, one.Pair.Original.Path, change.Command));
        if (isNative)
        {
            await CompareUnseenRightsAsync(settings.FindAll(one => one.Wanted.Rights is null || one.Present.Rights is null), stop);
        }

        foreach (var change in changes)
        {
            var answer = await target.ByImapAsync(session => session.Imap.RunAsync(change.Command, stop), stop);
            if (answer.Status != "OK")
            {
                await AcceptAsync(change.Cause, $"{target.Node.Id} does not take the {change.Cause} of {change.Folder} ({answer.Text})");
            }
        }

        if (isNative && original.Separator == copy.Separator)
        {
            await SubscribeOthersAsync([.. original.OthersSubscribed.Except(copy.OthersSubscribed)], stop);
        }
    }

    private static IEnumerable<Change> SubscriptionChanges(Mailbox original, Mailbox copy, List<FolderPair> pairs)
    {
        var (wanted, present) = (original.Subscriptions.ToHashSet(), copy.Subscriptions.ToHashSet());
        foreach (var (folder, other) in pairs.Where(pair => wanted.Contains(pair.Original.Path) != present.Contains(pair.Copy.Path)))
        {
            var verb = wanted.Contains(folder.Path) ? "SUBSCRIBE" : "UNSUBSCRIBE";
            yield return new(MoveCauses.Subscriptions, folder.Path, $"{verb} {ImapClient.Quote(other.Name)}");
        }

        // A subscription may outlast its folder. Another prefix or separator changes its name, so only equal names are compared.
        if (original.Prefix != copy.Prefix || original.Separator != copy.Separator)
        {
            yield break;
        }

        foreach (var path in present.Except(wanted).Except(copy.Folders.Select(folder => folder.Path)))
        {
            var name = copy.Prefix + Folder.Encode(path.Replace('/', copy.Separator));
            yield return new(MoveCauses.Subscriptions, path, $"UNSUBSCRIBE {ImapClient.Quote(name)}");
        }
    }

    private static Task<Dictionary<string, FolderSettings>> ReadAsync(Account account, IEnumerable<Folder> folders, bool withRights, CancellationToken stop) =>
        account.ByImapAsync(
            session => FolderSettings.ReadAsync(session, [.. folders.Select(folder => folder.Name)], withRights ? account.Name : null, stop), stop);

    // Without the plugin, doveadm knows no rights, but IMAP may have it.
    private static async Task<List<string>> ReadRightsAsync(Account account, List<(Folder Folder, FolderSettings Shown)> folders, CancellationToken stop)
    {
        var names = folders.ConvertAll(one => one.Folder.UnicodeName);
        var known = account.Doveadm is null ? null : await account.Doveadm.ReadRightsAsync(account.Name, names, stop);
        return known ?? folders.ConvertAll(one => string.Join(", ", one.Shown.Rights?.Keys.ToList() ?? []));
    }

    // IMAP shows no rights without the plugin imap_acl, or to an owner without the right a.
    private async Task CompareUnseenRightsAsync(List<(FolderPair Pair, FolderSettings Wanted, FolderSettings Present)> folders, CancellationToken stop)
    {
        if (folders.Count == 0)
        {
            return;
        }

        var both = await Task.WhenAll(
            ReadRightsAsync(source, folders.ConvertAll(one => (one.Pair.Original, one.Wanted)), stop),
            ReadRightsAsync(target, folders.ConvertAll(one => (one.Pair.Copy, one.Present)), stop));
        foreach (var (folder, wanted, present) in folders.Zip(both[0], both[1]).Where(one => one.Second != one.Third))
        {
            await AcceptAsync(
                MoveCauses.Rights,
                $"{folder.Pair.Original.Path} has the rights ({present}) at {target.Node.Id} instead of ({wanted}). Correct them there by doveadm acl");
        }
    }

    // Unlike IMAP, doveadm takes a folder whose owner moves later. None is removed, because all users may share a public namespace's list.
    private async Task SubscribeOthersAsync(List<string> folders, CancellationToken stop)
    {
        if (folders.Count == 0)
        {
            return;
        }

        JsonObject parameters = new() { ["user"] = target.Name, ["mailbox"] = new JsonArray([.. folders.Select(name => (JsonNode)name)]) };
        if ((await target.Doveadm!.RunAsync("mailboxSubscribe", parameters, stop)).Exit != 0)
        {
            await AcceptAsync(MoveCauses.Subscriptions, $"{target.Node.Id} does not take the subscriptions of {Forecast.NameFirst(folders)}");
        }
    }

    private Task AcceptAsync(string cause, string loss) =>
        output.WriteLineAsync($"{target.Name}: {losses.Accept(cause, PrintableText.Of(loss, limit: 1_000)).Text}");

    private sealed record FolderPair(Folder Original, Folder Copy);

    private sealed record Change(string Cause, string Folder, string Command);
}
