using MailProxy.Store.Sieve;

namespace MailProxy.Store.Engine.Filters;

/// <summary>A mailbox that gets a delivered message. The mailbox exists, or it can be created.</summary>
internal sealed record FilingTarget(string Mailbox, MessageFlags Flags, ImmutableArray<string> Keywords)
{
    private static readonly FrozenDictionary<string, MessageFlags> SystemFlags =
        Enum.GetValues<MessageFlags>().ToFrozenDictionary(flag => $"\\{flag}", StringComparer.OrdinalIgnoreCase);

    /// <summary>The placement for a user without a script.</summary>
    public static IReadOnlyList<FilingTarget> Inbox { get; } = [new(MailboxName.Inbox, MessageFlags.None, [])];

    /// <summary>
    /// Turns a script's filing actions into placements that cannot fail. If a mailbox cannot be used, INBOX is used instead. Each mailbox gets the message only
    /// once, with the flags of the last action for that mailbox. Invalid flags are ignored (RFC 5232 2, 3). Only the committer's thread may call this method.
    /// </summary>
    public static IReadOnlyList<FilingTarget> Of(IReadOnlyList<Filing> filings, UserState user, StoreOptions options)
    {
        Dictionary<string, FilingTarget> placements = new(StringComparer.Ordinal);
        var room = user.PendingMailboxes.IsEmpty ? 0 : options.MaxMailboxes - user.PendingMailboxes.Count;
        foreach (var filing in filings)
        {
            var isUsable = MailboxName.TryNormalize(NameIn(user, filing.Mailbox), out var name)
                && (placements.ContainsKey(name) || user.PendingMailboxes.GetValueOrDefault(name)?.Mailbox is not null
                    || (filing.Creates && (room -= 1 + MailboxName.Parents(name).Count()) >= 0));
            name = isUsable ? name : MailboxName.Inbox;

            // If the script's mailbox cannot be used, the message goes to INBOX without the script's flags. In INBOX, these flags could hide the message or get
            // it expunged.
            if (isUsable || !placements.ContainsKey(name))
            {
                var flags = isUsable ? filing.Flags : [];
                placements[name] = new(
                    name, flags.Aggregate(MessageFlags.None, (all, flag) => all | SystemFlags.GetValueOrDefault(flag)),
                    [.. flags.Where(IsKeyword).Take(options.MaxKeywords)]);
            }
        }

        return [.. placements.Values];
    }

    /// <summary>
    /// Merges what a script has chosen for each of a user's addresses. A mailbox gets one copy, with the flags of all runs
    /// that chose it. Flags that hide a message count only if all these runs set them.
    /// </summary>
    public static IReadOnlyList<FilingTarget> OfRuns(List<SieveOutcome> runs, UserState user, StoreOptions options)
    {
        const MessageFlags Hiding = MessageFlags.Seen | MessageFlags.Deleted;

        // The mailboxes are chosen for all runs together, so that the limit for new mailboxes holds.
        var targets = Of([.. runs.SelectMany(run => run.Filings)], user, options);
        if (runs.Count == 1)
        {
            return targets;
        }

        var chosen = runs.SelectMany(run => Of(run.Filings, user, options)).ToLookup(target => target.Mailbox);
        List<FilingTarget> merged = [];
        foreach (var target in targets)
        {
            var same = chosen[target.Mailbox];
            var ofAny = same.Aggregate(target.Flags, (flags, other) => flags | other.Flags);
            var ofAll = same.Aggregate(target.Flags, (flags, other) => flags & other.Flags);
            var keywords = same.SelectMany(other => other.Keywords).Distinct(StringComparer.OrdinalIgnoreCase);
            merged.Add(new(target.Mailbox, (ofAny & ~Hiding) | ofAll, [.. keywords.Take(options.MaxKeywords)]));
        }

        return merged;
    }

    /// <summary>Returns the mailbox. A missing mailbox is created and subscribed.</summary>
    public MailboxState Open(CommitGroup group, UserState user)
    {
        if (user.PendingMailboxes.GetValueOrDefault(Mailbox)?.Mailbox is { } present)
        {
            return present;
        }

        ChangeNames.Create(group, user, Mailbox, SpecialUse.None, int.MaxValue);
        ChangeNames.Subscribe(group, user, Mailbox, subscribed: true, int.MaxValue);
        return user.PendingMailboxes[Mailbox].Mailbox!;
    }

    // Names in a script are UTF-8 (RFC 5228 4.1), but Roundcube writes them in IMAP's modified UTF-7 unless it is told otherwise.
    private static string NameIn(UserState user, string written) =>
        !user.PendingMailboxes.ContainsKey(written) && MailboxArgument.Canonical(ImapModifiedUtf7.DecodeLoosely(Encoding.UTF8.GetBytes(written))) is var decoded
        && user.PendingMailboxes.ContainsKey(decoded) ? decoded : written;

    // A keyword must be an IMAP atom (RFC 9051 9).
    private static bool IsKeyword(string flag) =>
        flag.Length <= Changes.Keywords.MaxLength && flag.All(one => one is > ' ' and <= '~' and not ('(' or ')' or '{' or '%' or '*' or '"' or '\\' or ']'));
}
