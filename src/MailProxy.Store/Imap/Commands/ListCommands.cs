namespace MailProxy.Store.Imap.Commands;

/// <summary>NAMESPACE (RFC 2342), LIST and LSUB (RFC 3501 6.3.8 and 6.3.9, RFC 5258).</summary>
internal static class ListCommands
{
    public static ValueTask<ImapReply> NamespaceAsync(ImapSession session, ImapCommand command)
    {
        session.Client.Write("* NAMESPACE ((\"\" \"/\")) NIL NIL\r\n");
        return ImapReply.Ok("NAMESPACE completed.");
    }

    public static async ValueTask<ImapReply> ListAsync(ImapSession session, ImapCommand command)
    {
        if (ListRequest.TryRead(command.Arguments.Span, session.Names) is not { } request)
        {
            return ImapReply.Bad("LIST takes a reference and a pattern.");
        }

        // RECURSIVEMATCH only extends another selection option, so it is not valid alone (RFC 5258 3).
        if (request.Select.Contains("RECURSIVEMATCH") && !request.Select.Overlaps(["SUBSCRIBED", "SPECIAL-USE"]))
        {
            return ImapReply.Bad("RECURSIVEMATCH needs another selection option.");
        }

        if (request.AsksForSeparator)
        {
            session.Client.Write("* LIST (\\Noselect) \"/\" \"\"\r\n");
            return ImapReply.Ok("LIST completed.");
        }

        var mailboxes = await session.Mail!.ListAsync(session.Client.Disconnected);
        var subscribed = (await session.Mail.ListSubscriptionsAsync(session.Client.Disconnected)).ToHashSet(StringComparer.Ordinal);
        var existing = mailboxes.Select(mailbox => mailbox.Name).ToHashSet(StringComparer.Ordinal);

        // CHILDINFO announces subscribed children that the patterns themselves do not match (RFC 5258 3.5).
        var announced = request.Select.IsSupersetOf(["RECURSIVEMATCH", "SUBSCRIBED"]) ? ParentsOfUnmatched(session, request, subscribed) : [];
        foreach (var mailbox in WithNonexistent(request, mailboxes, subscribed).Where(mailbox => IsMatch(session, request, mailbox.Name)))
        {
            await WriteAsync(session, request, mailbox, subscribed, existing.Contains(mailbox.Name), announced.Contains(mailbox.Name));
        }

        return ImapReply.Ok("LIST completed.");
    }

    public static async ValueTask<ImapReply> LsubAsync(ImapSession session, ImapCommand command)
    {
        if (ListRequest.TryRead(command.Arguments.Span, session.Names) is not { IsBasic: true } request)
        {
            return ImapReply.Bad("LSUB takes a reference and a pattern.");
        }

        var subscribed = (await session.Mail!.ListSubscriptionsAsync(session.Client.Disconnected)).ToHashSet(StringComparer.Ordinal);

        // Example: only "a/b" is subscribed, and the pattern "%" matches just its parent "a". LSUB then lists "a" as \Noselect (RFC 3501 6.3.9).
        var levels = ParentsOfUnmatched(session, request, subscribed);
        foreach (var name in subscribed.Concat(levels).Distinct().Where(name => IsMatch(session, request, name)).Order(StringComparer.Ordinal))
        {
            WriteLine(session, "LSUB", subscribed.Contains(name) ? [] : ["\\Noselect"], name, "");
            await session.Client.FlushIfFullAsync();
        }

        return ImapReply.Ok("LSUB completed.");
    }

    // LIST (SUBSCRIBED) also lists subscribed names whose mailbox does not exist (RFC 9051 6.3.7).
    private static IEnumerable<MailboxInfo> WithNonexistent(ListRequest request, IReadOnlyList<MailboxInfo> mailboxes, HashSet<string> subscribed) =>
        request.Select.Contains("SUBSCRIBED")
            ? mailboxes.Concat(
                subscribed.Except(mailboxes.Select(mailbox => mailbox.Name)).Select(name => new MailboxInfo(name, SpecialUse.None, false, false)))
            : mailboxes;

    private static async ValueTask WriteAsync(
        ImapSession session, ListRequest request, MailboxInfo mailbox, HashSet<string> subscribed, bool exists, bool childInfo)
    {
        var isSelected = (!request.Select.Contains("SUBSCRIBED") || subscribed.Contains(mailbox.Name))
            && (!request.Select.Contains("SPECIAL-USE") || mailbox.SpecialUse != SpecialUse.None);
        if (!isSelected && !childInfo)
        {
            return;
        }

        var attributes = new List<string>();
        attributes.Add(!exists ? "\\NonExistent" : mailbox.CanSelect ? "" : "\\Noselect");
        attributes.Add(mailbox.HasChildren ? "\\HasChildren" : "\\HasNoChildren");
        attributes.Add(
            request.Select.Contains("SUBSCRIBED") || request.Return.Contains("SUBSCRIBED") ? subscribed.Contains(mailbox.Name) ? "\\Subscribed" : "" : "");
        attributes.Add(SpecialUseText.Of(mailbox.SpecialUse));
        WriteLine(session, "LIST", attributes, mailbox.Name, childInfo ? " (\"CHILDINFO\" (\"SUBSCRIBED\"))" : "");
        if (request.StatusItems.Count > 0 && mailbox.CanSelect)
        {
            await StatusCommand.WriteAsync(session, mailbox.Name, request.StatusItems);
        }

        await session.Client.FlushIfFullAsync();
    }

    public static void WriteLine(ImapSession session, string verb, IEnumerable<string> attributes, string name, string extension)
    {
        session.Client.Write($"* {verb} ({string.Join(' ', attributes.Where(attribute => attribute.Length > 0))}) \"/\" ");
        session.Names.Write(session.Client.Output, name);
        session.Client.Write(extension + "\r\n");
    }

    private static bool IsMatch(ImapSession session, ListRequest request, string name)
    {
        session.Client.Disconnected.ThrowIfCancellationRequested();
        return request.Patterns.Exists(pattern => pattern.Matches(name));
    }

    private static HashSet<string> ParentsOfUnmatched(ImapSession session, ListRequest request, HashSet<string> names) =>
        names.Where(name => !IsMatch(session, request, name)).SelectMany(MailboxName.Parents).ToHashSet(StringComparer.Ordinal);
}
