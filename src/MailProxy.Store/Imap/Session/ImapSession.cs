namespace MailProxy.Store.Imap.Session;

/// <summary>The state of an IMAP connection, which all commands share. Commands run one at a time.</summary>
/// <param name="end">Ends the session. It is called when the user begins to move to another store.</param>
internal sealed class ImapSession(
    ImapConnection client, IStoreEngine engine, StoreAccess access, ImapServerOptions options, ILogger logger, TimeProvider time, Action end)
{
    // List only capabilities that are implemented, because clients rely on this list.
    private const string AfterLogin =
        "IMAP4rev1 LITERAL+ ID ENABLE NAMESPACE IDLE UNSELECT UIDPLUS MOVE CONDSTORE ESEARCH CHILDREN SPECIAL-USE CREATE-SPECIAL-USE LIST-EXTENDED LIST-STATUS STATUS=SIZE"
        + " QUOTA QUOTA=RES-STORAGE QUOTA=RES-MESSAGE QRESYNC SORT SORT=DISPLAY ESORT THREAD=ORDEREDSUBJECT THREAD=REFERENCES CONTEXT=SEARCH PARTIAL"
        + " NOTIFY COMPRESS=DEFLATE OBJECTID PREVIEW UTF8=ACCEPT SAVEDATE REPLACE BINARY CATENATE MULTIAPPEND";

    private uint _treeUid;
    private MimeNode? _tree;

    public ImapConnection Client => client;

    public IStoreEngine Engine => engine;

    public StoreAccess Access => access;

    public ImapServerOptions Options => options;

    public ILogger Logger => logger;

    public TimeProvider Time => time;

    /// <summary>The internal date of messages that are appended without a date.</summary>
    public DateTimeOffset Now => time.GetLocalNow();

    public ITlsFeature? Tls => client.Connection.Tls();

    /// <summary>The user's mail, or null before login.</summary>
    public IUserMail? Mail { get; set; }

    /// <summary>
    /// This session's entry in the engine's list of sessions, or null before login. When the user moves to another store, the engine uses this entry to end the
    /// session.
    /// </summary>
    public UserSession? Visit { get; private set; }

    public SelectedMailbox? Selected { get; set; }

    /// <summary>True once the client has used CONDSTORE (RFC 7162 3.1), so that every untagged FETCH includes the mod-sequence.</summary>
    public bool IsCondstore { get; private set; }

    /// <summary>True after ENABLE QRESYNC (RFC 7162 3.2.3), so that VANISHED takes the place of EXPUNGE.</summary>
    public bool IsQresync { get; set; }

    /// <summary>The encoding of mailbox names for this client: modified UTF-7 or UTF-8.</summary>
    public MailboxArgument Names { get; set; } = MailboxArgument.Utf7;

    /// <summary>Sends the events that the client has asked for with NOTIFY. Null if it has asked for none.</summary>
    public Notify.Notifier? Notifier
    {
        get;
        set
        {
            field?.Dispose();
            field = value;
        }
    }

    public string Tag { get; set; } = "*";

    /// <summary>The message of the current APPEND if it has not been read yet, otherwise null.</summary>
    public PendingLiteral? Literal { get; set; }

    public int FailedLogins { get; set; }

    /// <summary>The proxy's id for this session (ID x-session-id), which log lines show. Empty if the client sent no id.</summary>
    public string PeerSession { get; set; } = "";

    /// <summary>True if the session ends after the current command's response.</summary>
    public bool IsEnding { get; set; }

    public ImapStates State => Mail is null ? ImapStates.NotAuthenticated : Selected is null ? ImapStates.Authenticated : ImapStates.Selected;

    /// <summary>The capabilities to announce in the current state.</summary>
    public string Capabilities =>
        Mail is not null ? string.Create(CultureInfo.InvariantCulture, $"{AfterLogin} APPENDLIMIT={options.MessageLimit}") : BeforeLogin();

    /// <summary>
    /// Returns the cached MIME tree of a message, or null. Only the tree of the last fetched message is cached. Clients often fetch the parts of a message one
    /// after the other, and each FETCH needs the tree.
    /// </summary>
    public MimeNode? TreeOf(uint uid) => Selected is not null && _treeUid == uid ? _tree : null;

    /// <summary>Keeps a message's MIME tree for its next FETCH.</summary>
    public void KeepTree(uint uid, MimeNode? tree)
    {
        if (tree is not null)
        {
            (_treeUid, _tree) = (uid, tree);
        }
    }

    /// <summary>
    /// Writes all changes as untagged responses. Returns the mod-sequence that must be sent as HIGHESTMODSEQ, or null. A client with QRESYNC needs
    /// HIGHESTMODSEQ after VANISHED, and also while a VANISHED is delayed. Otherwise the client would remember a mod-sequence from after the delayed expunge.
    /// After reconnecting, the client would ask only for later changes, and would never learn of that expunge (RFC 7162 3.2.7 and 6).
    /// </summary>
    public async ValueTask<ulong?> WriteChangesAsync(bool mayExpunge)
    {
        var changes = Selected?.WriteChanges(this, mayExpunge) ?? [];
        foreach (var context in changes.Count == 0 ? [] : Selected!.Contexts)
        {
            await context.UpdateAsync(this, changes);
        }

        await (Notifier?.WriteAsync(changes) ?? ValueTask.CompletedTask);
        return IsQresync && Selected is { } selected && (selected.HasPendingExpunges || changes.Any(change => change.After < 0)) ? selected.ToldModSeq : null;
    }

    /// <summary>
    /// Turns CONDSTORE on. If a mailbox is selected, this method sends HIGHESTMODSEQ (RFC 7162 3.1), so do not call it in the middle of a response.
    /// </summary>
    public void UseCondstore()
    {
        if (!IsCondstore && Selected is { } selected)
        {
            client.Write(string.Create(CultureInfo.InvariantCulture, $"* OK [HIGHESTMODSEQ {selected.ToldModSeq}] Highest mod-sequence.\r\n"));
        }

        IsCondstore = true;
    }

    /// <summary>Opens the user's mail. If an exception is thrown, the user is not logged in.</summary>
    public async ValueTask LogInAsync(string user)
    {
        var visit = engine.Sessions.Enter(user, end, client.Connection.Abort);
        try
        {
            Mail = await engine.OpenUserAsync(user, client.Disconnected);
            ServedInterval.Follow(visit, "imap", logger, time);
            Visit = visit;
        }
        finally
        {
            if (Visit is null)
            {
                visit.Dispose();
            }
        }
    }

    public async ValueTask UnselectAsync()
    {
        if (Selected is { } selected)
        {
            Selected = null;
            _tree = null;
            await selected.DisposeAsync();
        }
    }

    private string BeforeLogin()
    {
        var mechanisms = access.Mechanisms(Tls);
        return string.Concat(
            "IMAP4rev1 LITERAL+ ID SASL-IR",
            options.StartTls is not null && Tls is { IsEncrypted: false } ? " STARTTLS" : "",
            mechanisms.Contains("PLAIN") ? "" : " LOGINDISABLED",
            string.Concat(mechanisms.Select(name => " AUTH=" + name)));
    }
}

/// <summary>The session states in which a command is allowed (RFC 9051 3).</summary>
[Flags]
internal enum ImapStates
{
    None = 0,
    NotAuthenticated = 1,
    Authenticated = 2,
    Selected = 4,
    LoggedIn = Authenticated | Selected,
    Any = NotAuthenticated | LoggedIn,
}
