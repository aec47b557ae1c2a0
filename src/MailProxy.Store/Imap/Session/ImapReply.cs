namespace MailProxy.Store.Imap.Session;

/// <summary>The tagged response that ends a command.</summary>
/// <param name="Status">OK, NO or BAD, or an empty string if the command has already sent its response.</param>
/// <param name="Text">The response code, if any, and a text for people.</param>
internal readonly record struct ImapReply(string Status, string Text)
{
    /// <summary>The reply of a command that has already sent its response.</summary>
    public static ImapReply AlreadySent { get; } = new("", "");

    /// <summary>The target mailbox does not exist; the client may create it and try again.</summary>
    public static ImapReply TryCreate { get; } = No("[TRYCREATE] No such mailbox.");

    public static ImapReply NoMailbox { get; } = No("[NONEXISTENT] No such mailbox.");

    /// <summary>The mailbox was opened with EXAMINE.</summary>
    public static ImapReply ReadOnly { get; } = No("[NOPERM] The mailbox is open for reading only.");

    /// <summary>Returns a text that names damaged messages, with the code CORRUPTION (RFC 5530).</summary>
    public static string Corruption(IReadOnlyCollection<uint> uids) =>
        $"[CORRUPTION] Damaged on the server, and left out: UID {ImapSequenceSet.Format([.. uids.Order().Take(100)])}{(uids.Count > 100 ? " and more" : "")}.";

    public static ImapReply Ok(string text) => new("OK", text);

    /// <summary>
    /// Returns OK. If <paramref name="isGone"/> is true, the reply has the code EXPUNGEISSUED: some of the messages were expunged (RFC 5530). For UID commands,
    /// such as UID FETCH, pass false, because these commands ignore missing messages (RFC 3501 6.4.8).
    /// </summary>
    public static ImapReply Done(string verb, bool isGone) => Ok(isGone ? $"[EXPUNGEISSUED] {verb}: some messages were expunged." : $"{verb} completed.");

    /// <summary>Returns NO: the command was valid, but it could not be done.</summary>
    public static ImapReply No(string text) => new("NO", text);

    /// <summary>Returns BAD: the command was malformed, or is not allowed now.</summary>
    public static ImapReply Bad(string text) => new("BAD", text);

    /// <summary>Lets a command return its reply directly if it has nothing to wait for.</summary>
    public static implicit operator ValueTask<ImapReply>(ImapReply reply) => ValueTask.FromResult(reply);
}
