using System.Runtime.CompilerServices;
using MailProxy.Store.Engine.Maildir;
using MailProxy.Store.Engine.Transfer;

namespace MailProxy.Store.Engine.Repair;

/// <summary>The part of a repair that works while the store runs. It only adds mail, and skips what the store has, so it can run twice.</summary>
internal sealed class PutBack(StoreEngine engine)
{
    /// <summary>The mailbox for messages that name no recipient.</summary>
    public const string Unclaimed = "Unclaimed";

    private readonly TransferCounts _counts = new();
    private readonly HashSet<string> _inMaildirs = new(StringComparer.Ordinal);
    private readonly HashSet<string> _spoiled = new(StringComparer.Ordinal);

    private SetAside Aside => engine.Parts.SetAside;

    /// <summary>Puts back all that is set aside. What cannot be put back stays there.</summary>
    /// <param name="heir">The user who gets the messages that name no recipient, or null.</param>
    public async IAsyncEnumerable<MailItem> RunAsync(string? heir, [EnumeratorCancellation] CancellationToken stop)
    {
        if (StoreVerify.FindHeapDamage(engine.Parts).Any())
        {
            await engine.Reclaimer!.WriteCheckpointAsync();
        }

        _spoiled.UnionWith(Aside.Waiting().Where(path => path.EndsWith(SetAside.Damaged, StringComparison.Ordinal)).Select(DigestOf));

        // Single messages come last, because the others know their mailboxes.
        foreach (var path in Aside.Waiting().Where(path => !IsMessage(path)))
        {
            await TryAsync([path], () => path.EndsWith(SetAside.Backup, StringComparison.Ordinal) ? PutBackFileAsync(path, stop)
                : path.EndsWith(SetAside.Maildirs, StringComparison.Ordinal) ? PutBackMaildirsAsync(path, stop) : NameAsync(path));
            yield return new ProgressItem(_counts.Totals());
        }

        Aside.Waiting().FindAll(path => IsMessage(path) && _inMaildirs.Count > 0 && _inMaildirs.Contains(DigestOf(path))).ForEach(Aside.Keep);
        foreach (var files in Aside.Waiting().Where(IsMessage).GroupBy(SetAside.RecipientOf).Where(files => (files.Key ?? heir) is not null))
        {
            // An interrupted repair can set a message aside twice.
            var import = new MailImport(engine, _counts) { LooksEverywhere = true };
            var mailbox = new MailboxItem(files.Key ?? heir!, files.Key is null ? Unclaimed : MailboxName.Inbox, SpecialUse.None, 0, 1);
            await TryAsync([.. files], () => import.RunAsync(Messages(files.DistinctBy(DigestOf)).Prepend(mailbox).ToAsyncEnumerable(), stop));
            yield return new ProgressItem(_counts.Totals());
        }

        foreach (var item in _counts.ToItems())
        {
            yield return item;
        }
    }

    /// <summary>Takes from a backup the messages that are damaged here, and the mailboxes of those that are set aside. Deleted mail stays deleted.</summary>
    public async Task HealAsync(IAsyncEnumerable<MailItem> backup, TransferCounts counts, CancellationToken stop)
    {
        var waiting = Aside.Waiting().Where(IsMessage).ToLookup(DigestOf, StringComparer.Ordinal);
        Dictionary<string, int> claimed = new(StringComparer.Ordinal);
        var (added, spoiled) = (new TransferCounts(), new SpoiledCopies([.. waiting.SelectMany(paths => paths)]));
        List<(MailboxItem Mailbox, MessageItem Message, List<string> Paths)> suspects = [];
        await new MailImport(engine, added) { LooksEverywhere = true }.RunAsync(WantedAsync(), stop);
        counts.TryNote(new ProgressItem(new() { Messages = added.Messages, Octets = added.Octets, Healed = counts.Healed }));

        // Each recipient of a message has a file of its own.
        claimed.SelectMany(pair => waiting[pair.Key].Take(pair.Value)).ToList().ForEach(Aside.Keep);
        suspects.SelectMany(one => one.Paths).Distinct().ToList().ForEach(path => File.Move(path, Path.ChangeExtension(path, SetAside.Damaged)));

        async IAsyncEnumerable<MailItem> WantedAsync()
        {
            MailboxItem? mailbox = null;
            MessageHealing? healing = null;
            var isBegun = false;
            try
            {
                await foreach (var item in backup.WithCancellation(stop))
                {
                    if (item is MailboxItem next)
                    {
                        (mailbox, isBegun) = (next with { User = CanonicalUser.Require(next.User) }, false);
                        if (healing?.User != mailbox.User)
                        {
                            healing?.Dispose();
                            healing = null;
                            healing = MessageHealing.For(engine.Parts, mailbox.User);
                        }
                    }
                    else if (item is MessageItem message && mailbox is not null && engine.Parts.Gate.Record(mailbox.User).Fence is null)
                    {
                        counts.Healed += await HealAsync(healing!, message, mailbox.UidValidity, stop);
                        if (waiting.Contains(message.Sha256 ?? ""))
                        {
                            // Without its UIDVALIDITY, the mailbox takes no numbers from a backup that it gets only a part of.
                            foreach (var wanted in isBegun ? [message] : (MailItem[])[mailbox with { UidValidity = 0 }, message])
                            {
                                yield return wanted;
                            }

                            var wasThere = healing!.Has(message.Content!.Length, Convert.FromHexString(message.Sha256!));
                            (isBegun, claimed[message.Sha256!]) = (true, claimed.GetValueOrDefault(message.Sha256!) + (wasThere ? 0 : 1));
                        }
                        else if (spoiled.Of(message.Content!) is { Count: > 0 } paths
                            && !healing!.Has(message.Content!.Length, Convert.FromHexString(message.Sha256!)))
                        {
                            suspects.Add((mailbox, message, paths));
                        }
                    }
                    else
                    {
                        counts.TryNote(item);
                    }
                }
            }
            finally
            {
                healing?.Dispose();
            }

            // A file that the backup has as it is, is a message of its own.
            suspects.ForEach(one => one.Paths.RemoveAll(path => claimed.ContainsKey(DigestOf(path))));
            foreach (var item in suspects.Where(one => one.Paths.Count > 0).SelectMany(one => (MailItem[])[one.Mailbox with { UidValidity = 0 }, one.Message]))
            {
                yield return item;
            }
        }
    }

    private static bool IsMessage(string path) => path.EndsWith(SetAside.Message, StringComparison.Ordinal);

    private static string DigestOf(string path)
    {
        using var file = File.OpenRead(path);
        return Convert.ToHexStringLower(SHA256.HashData(file));
    }

    private static IEnumerable<MailItem> Messages(IEnumerable<string> paths)
    {
        foreach (var path in paths)
        {
            using var file = File.OpenRead(path);
            yield return new MessageItem(0, MessageFlags.None, [], File.GetLastWriteTimeUtc(path)) { Content = file };
        }
    }

    private async Task<int> HealAsync(MessageHealing healing, MessageItem message, uint uidValidity, CancellationToken stop)
    {
        if (!healing.MayHeal(message))
        {
            return 0;
        }

        await using var draft = await MailImport.ReceiveAsync(engine, message, stop);
        message.Content!.Position = 0;
        return await healing.HealAsync(draft, message, uidValidity, stop);
    }

    // The files are kept where they are if anything of them was passed over.
    private async Task TryAsync(List<string> paths, Func<Task> putBack)
    {
        // What is damaged in a Maildir or a remnant stays so. It is named once.
        var forgivesDamage = Path.GetExtension(paths[0]) is SetAside.Damaged or SetAside.Maildirs;
        var (damaged, problems) = (_counts.Damaged.Count, _counts.Problems.Count);
        try
        {
            await putBack();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or StoreFaultException)
        {
            _counts.Problems.Add($"{paths[0]} cannot be put back: {error.Message}");
        }

        if (problems == _counts.Problems.Count && (forgivesDamage || damaged == _counts.Damaged.Count))
        {
            paths.ForEach(Aside.Keep);
        }
    }

    private Task NameAsync(string path)
    {
        _counts.TryNote(path.EndsWith(SetAside.Damaged, StringComparison.Ordinal)
            ? new DamagedItem(
                SetAside.RecipientOf(path) ?? "(no recipient)", "(set aside)", 0, $"{Place()}What is left of it is in {Path.Combine(Aside.Kept, Path.GetFileName(path))}.")
            : new ProblemItem($"{path} was not set aside by the store. Move it away."));
        return Task.CompletedTask;

        string Place() => File.ReadLines(path).ElementAtOrDefault(2) is { Length: < 1_000 } line
            && line.StartsWith(SetAside.DamageField, StringComparison.Ordinal) && !line.Any(char.IsControl)
                ? $"It was in {line[SetAside.DamageField.Length..]}. " : "";
    }

    // A user who has moved away since must not stop the others.
    private async Task PutBackFileAsync(string path, CancellationToken stop)
    {
        await using var file = File.OpenRead(path);
        var user = "";
        HashSet<string> away = new(StringComparer.Ordinal);
        var import = new MailImport(engine, _counts) { KeepsOtherScripts = true, PassesRefusals = true };
        await import.RunAsync(MailTar.ReadAsync(file, null, Array.MaxLength, stop).Where(IsServed), stop);
        _counts.Problems.AddRange(away.Select(name =>
            $"{name} has moved away. On the user's store, run: mailproxy store restore {path} --user {ShellWord.Of(name)}"));

        bool IsServed(MailItem item)
        {
            user = item.OwnerOr(user);
            return item is ArchivedItem or DamagedItem or ProblemItem || engine.Parts.Gate.Record(user).Fence is null || Away(user);
        }

        bool Away(string name)
        {
            away.Add(name);
            return false;
        }
    }

    private async Task PutBackMaildirsAsync(string path, CancellationToken stop)
    {
        foreach (var folder in Directory.GetDirectories(path))
        {
            if (MaildirHead.Read(new DiskFiles().ReadAll(Path.Combine(folder, MaildirHead.FileName))) is { User: var user }
                && engine.Parts.Gate.Record(user).Fence is null)
            {
                var damaged = _counts.Damaged.Count;
                var import = new MailImport(engine, _counts) { PassesRefusals = true };
                await import.RunAsync(MaildirReader.Read(folder, user).Where(IsGood).ToAsyncEnumerable(), stop);

                // A file that the import has named as damaged is also set aside as a single message, and must not come back that way.
                _inMaildirs.UnionWith(damaged == _counts.Damaged.Count ? [] : Directory.GetFiles(folder, "*,S=*", SearchOption.AllDirectories).Select(DigestOf));
            }
        }

        bool IsGood(MailItem item)
        {
            if (item.Content is not { } content)
            {
                return true;
            }

            var digest = Convert.ToHexStringLower(SHA256.HashData(content));
            content.Position = 0;
            _inMaildirs.Add(digest);
            return !_spoiled.Contains(digest);
        }
    }
}
