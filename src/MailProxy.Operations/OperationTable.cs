using MailProxy.Moves.Locating;
using MailProxy.Moves.OldCopies;
using MailProxy.Operations.Audit;
using MailProxy.Operations.Jobs;
using MailProxy.Operations.Locating;
using MailProxy.Operations.Locks;
using MailProxy.Operations.Mail;
using MailProxy.Operations.Moving;
using MailProxy.Operations.OldCopies;
using MailProxy.Operations.Pins;
using MailProxy.Operations.Proxies;
using MailProxy.Operations.Sessions;
using MailProxy.Operations.Status;
using MailProxy.Operations.Stores;
using MailProxy.Operations.Users;

namespace MailProxy.Operations;

/// <summary>All operations. The commands, the admin API with its description, and the web console are made from this table.</summary>
internal static class OperationTable
{
    private static readonly Type[] MoveReports = [typeof(MoveStepLine), typeof(MoveProblem)];
    private static readonly Type[] BulkReports = [typeof(BulkMovePlan), typeof(BulkMoveProgress), typeof(BulkMoveFailure), typeof(MoveProblem)];

    /// <summary>In the order of the help. A command stands before its subcommands.</summary>
    public static IReadOnlyList<Operation> All { get; } =
    [
        Operation.Of<StatusRequest, StatusAnswer>(
            "status", "List what is wrong. Exit code: 0 ok, 1 warning, 2 critical, 3 unknown.", Effect.Looks, StatusOperation.LookAsync,
            new ApiRoute("GET", "/status", "List what is wrong, who feels it, since when, and what to do.")) with { FailureCode = StatusAnswer.Unknown },
        ForSupport(Operation.Of<MailRequest, MailAnswer>(
            "mail", "Find out what became of a message, at all proxies.", Effect.ShowsMail, MailOperations.SearchAsync,
            new ApiRoute(
                "GET", "/mail", "Find out what became of a message. Needs a token for support, or the full one.", "to", "from", "message-id", "since", "until", "limit",
                "fate", "store", "client", "zone"))),
        Operation.Of<SendersRequest, SendersAnswer>(
            "senders", "List the users who sent to most recipients in other domains in the last hour.", Effect.Looks, MailOperations.ListSendersAsync,
            new ApiRoute("GET", "/senders", "List the users who sent to most recipients in other domains in the last hour.", "limit")),
        Operation.Of<TrafficRequest, TrafficAnswer>(
            "traffic", "Count the logins and the mail of each store.", Effect.Looks, TrafficOperation.ReadTrafficAsync,
            new ApiRoute("GET", "/traffic", "Count logins, sessions and mail: for the last hour, and for each store's last minute.", "day")),
        Operation.Of<AuditRequest, AuditAnswer>(
            "audit", "List the latest changes by operators, and searches of mail.", Effect.Looks, AuditOperations.ReadAsync,
            new ApiRoute("GET", "/audit", "List the latest changes by operators, and searches of mail.", "limit")),
        Operation.Of<LostRoutesRequest, LostRoutesAnswer>(
            "routes lost", "List the routes that proxies use and Consul has lost. The JSON fits 'consul kv import'.", Effect.Looks, RouteLossOperations.ListAsync,
            new ApiRoute("GET", "/routes/lost", "List the routes that proxies use and Consul has lost.", "node")),
        Operation.Of<AcceptLossRequest, AcceptedLoss>(
            "routes accept-loss", "Give up the routes that Consul has lost. Their users go where the other rules lead, without their mail.", Effect.Changes,
            RouteLossOperations.AcceptAsync, new ApiRoute("POST", "/routes/accept-loss", "Give up the routes that Consul has lost.")),
        Operation.Of<AcceptUserLossRequest, AcceptedUserLoss>(
            "directory accept-loss", "Confirm that the users whom the directory has lost are closed accounts. Their mail bounces from then on.",
            Effect.Changes, UserOperations.AcceptLossAsync,
            new ApiRoute("POST", "/directory/accept-loss", "Let mail for the users whom the directory has lost bounce.")),
        Operation.Of<LocksRequest, LocksAnswer>(
            "locks", "List the locks of users and domains, with who has set them and why.", Effect.Looks, LockOperations.ListAsync,
            new ApiRoute("GET", "/locks", "List the locks of users and domains.")),
        Operation.Of<RouteRequest, RouteAnswer>(
            "route", "Show the store of a user, and why.", Effect.Looks, RouteOperation.FindAsync,
            new ApiRoute("GET", "/users/{user}/route", "Show the store of a user, and why.", "protocol")) with { Json = OperationJson.Routes },
        Moving(Interruption.Stops, Operation.Of<LocateRequest, Ended>(
            "locate", "Ask the stores where a user's mail is, or everybody's, and compare that with the routes. Exit code 0: all is right.",
            Effect.Changes, LocateOperations.LocateAsync,
            new ApiRoute("GET", "/users/{user}/location", "Show what each store has of a user, with a verdict.")
            { Returns = [typeof(UserLocation)], Reports = [typeof(MoveProblem)] },
            new ApiRoute("POST", "/users/{user}/location/pin", "Pin a user to the one store that has the mailbox.", "log-in")
            { Flag = "pin", Returns = [typeof(UserLocation)], Reports = [typeof(MoveProblem)] },
            new ApiRoute("POST", "/locate", "Compare everybody's route with the stores.", "pin", "log-in", "rate")
            { Flag = "all", Returns = [typeof(SearchEnd)], Reports = [typeof(SearchProgress), typeof(UserLocation), typeof(MoveProblem)] })),
        Operation.Of<WhyRequest, WhyAnswer>(
            "user why", "Tell why a user cannot log in: wrong password, disabled, too many attempts, a move, store down ... Needs no password.",
            Effect.Looks, UserOperations.DiagnoseAsync,
            new ApiRoute("GET", "/users/{user}", "Tell why a user cannot log in.", "protocol", "client", "no-locate")),
        Operation.Of<FindUsersRequest, FoundUsers>(
            "user find", "List users by a part of their name.", Effect.Looks, UserOperations.FindAsync,
            new ApiRoute("GET", "/users", "List users by a part of their name.", "details") { Needs = ["part"] }),
        ForSupport(Operation.Of<LockUserRequest, LockAnswer>(
            "user lock", "Stop a user's logins and sending on all proxies, and end the sessions. Mail still arrives.", Effect.Changes, LockOperations.SetUserAsync,
            new ApiRoute("POST", "/users/{user}/lock", "Stop a user's logins and sending, and end the sessions.", "reason"))),
        ForSupport(Operation.Of<UnlockUserRequest, LockAnswer>(
            "user unlock", "Let a locked user log in again.", Effect.Changes, LockOperations.SetUserAsync,
            new ApiRoute("POST", "/users/{user}/unlock", "Let a locked user log in again."))),
        Operation.Of<TestLoginRequest, TestLoginAnswer>(
            "user test", "Try a password or token at the directory, like a login. Asks for it (or reads a line of standard input).",
            Effect.TriesPassword, TestLoginOperation.TestAsync),
        Operation.Of<FlushRequest, FlushAnswer>(
            "user flush", "Delete what proxies have cached about a user, so that they ask the directory again.", Effect.Changes, FlushOperation.FlushAsync,
            new ApiRoute("POST", "/users/{user}/flush", "Delete what proxies have cached about a user.")),
        Moving(Interruption.StopsMove, Operation.Of<MoveUserRequest, Ended>(
            "user move", "Move a user and their mail to another store. May be interrupted at any time.", Effect.Changes, MoveOperations.MoveUserAsync,
            new ApiRoute("GET", "/users/{user}/move", "Show how far a move is.") { Flag = "status", Returns = [typeof(MoveStatus)], Reports = [typeof(MoveProblem)] },
            OneMove("/users/{user}/move", "Move a user and their mail to another store.", "server", "timeout", "accept-new-uidls", "accept-loss") with
            {
                Needs = ["store"],
            },
            new ApiRoute("GET", "/users/{user}/move/preview", "Say what a move would copy, and what it would not keep.", "accept-loss")
            { Needs = ["store"], Flag = "dry-run", Returns = [typeof(MovePreview)], Reports = [typeof(MoveProblem)] },
            OneMove("/users/{user}/move/resume", "Continue a move that was interrupted.", "accept-new-uidls", "accept-loss") with { Flag = "resume" },
            OneMove("/users/{user}/move/abort", "Undo a move that was interrupted.") with { Flag = "abort" },
            OneMove("/users/{user}/move/discard", "Discard the record of a move that the stores contradict.") with
            { Needs = ["store"], Flag = "discard", Returns = [typeof(MoveDiscarded)] })),
        Moving(Interruption.Stops, Operation.Of<PurgeUserRequest, Ended>(
            "user purge", "Delete the old copies that a user's moves have left. What the live mailbox lacks is brought over or set aside first.",
            Effect.Changes, OldCopyOperations.PurgeUserAsync, Purge("/users/{user}/purge", "Delete a user's old copies.", "from"))),
        Moving(Interruption.Stops, Operation.Of<MergeUserRequest, Ended>(
            "user merge", "Add mail from another store that the user's live mailbox lacks. That store keeps it as an old copy.",
            Effect.Changes, OldCopyOperations.MergeAsync,
            Merge("/users/{user}/merge", "Add mail from another store that the live mailbox lacks.", "all") with { Needs = ["from"] })),
        Moving(Interruption.Stops, Operation.Of<ServeUserRequest, Ended>(
            "user serve", "Make a store serve a user whom all stores refuse, with the copy that it has, and pin the user there.",
            Effect.Changes, LocateOperations.ServeAsync,
            new ApiRoute("POST", "/users/{user}/serve", "Make a store serve a user with the copy that it has.", "anyway")
            { Needs = ["store"], Returns = [typeof(UserLocation)], Reports = [typeof(MoveProblem)] })),
        Moving(Interruption.Stops, Operation.Of<EraseUserRequest, Ended>(
            "user erase", "Remove a closed account's mail from all reference stores and Dovecots. All of it is set aside first.",
            Effect.Changes, OldCopyOperations.EraseAsync,
            new ApiRoute("POST", "/users/{user}/erase", "Set a closed account's mail aside, and delete it.")
            { Needs = ["confirm"], Returns = [typeof(EraseEnd)], Reports = [typeof(MoveProblem)] })),
        Operation.Of<ClearBackupRequest, ClearedBackups>(
            "user clear-backup", "Clear the record of a copy by doveadm that a move has left behind, if that copy has ended.",
            Effect.Changes, ClearBackupOperation.ClearAsync,
            new ApiRoute("POST", "/users/{user}/clear-backup", "Clear the record of a copy by doveadm that has ended.", "restarted")),
        Operation.Of<HoldUserRequest, HoldAnswer>(
            "user hold", "Let a user's new logins and mail wait until 'user release', for work on the mailbox. Open sessions go on.",
            Effect.Changes, UserOperations.SetHoldAsync,
            new ApiRoute("POST", "/users/{user}/hold", "Let a user's logins and mail wait.")),
        Operation.Of<ReleaseUserRequest, HoldAnswer>(
            "user release", "End the hold of a user.", Effect.Changes, UserOperations.SetHoldAsync,
            new ApiRoute("POST", "/users/{user}/release", "End the hold of a user.")),
        ForSupport(Operation.Of<UnblockRequest, UnblockAnswer>(
            "user unblock", "Accept logins again after too many wrong passwords, on all proxies.", Effect.Changes, UserOperations.UnblockAsync,
            new ApiRoute("POST", "/users/{user}/unblock", "Accept a user's logins again after too many wrong passwords.", "client"))),

        Operation.Of<SessionsRequest, SessionsAnswer>(
            "sessions", "List the sessions of all proxies, or end some.", Effect.Looks, SessionOperations.ListAsync,
            new ApiRoute("GET", "/sessions", "List the sessions of all proxies.", "node", "limit", "store", "client", "protocol"),
            new ApiRoute("GET", "/users/{user}/sessions", "List the sessions of a user.", "limit")),
        ForSupport(Operation.Of<KickRequest, KickAnswer>(
            "sessions kick", "End all sessions of a user, or one session. Users can log in again at once.", Effect.Changes, SessionOperations.KickAsync,
            new ApiRoute("DELETE", "/sessions/{id}", "End one session."),
            new ApiRoute("DELETE", "/users/{user}/sessions", "End all sessions of a user."))),
        Operation.Of<LoginsRequest, LoginsAnswer>(
            "logins", "Count the logins of the last hour, and why some have failed.", Effect.Looks, SessionOperations.CountLoginsAsync,
            new ApiRoute("GET", "/logins", "Count the logins of the last hour, minute by minute, with the reasons of those that failed.")),
        InLines(Operation.Of<TraceRequest, Ended>(
            "trace", "Watch logins live: what mail client, proxies and store say until login. Passwords are left out.", Effect.Looks, SessionOperations.TraceAsync,
            new ApiRoute("GET", "/trace", "Show what mail clients and proxies say to each other until login.", "user", "client", "seconds")
            { IsLive = true, Reports = [typeof(TraceLine)] })),

        Operation.Of<ProxiesRequest, ProxiesAnswer>(
            "proxies", "List the proxies, drain one, or make one read its configuration again.", Effect.Looks, ProxyOperations.ListAsync,
            new ApiRoute("GET", "/proxies", "List the proxies, and what needs care.")),
        Operation.Of<DrainProxyRequest, DrainingProxy>(
            "proxies drain",
            "Take a proxy out of service: first it is not ready, then its listeners close, then its sessions end until the deadline. The process keeps running.",
            Effect.Changes, ProxyOperations.DrainAsync,
            new ApiRoute("POST", "/proxies/{node}/drain", "Begin to take a proxy out of service.", "deadline") { Flag = "detach" }),
        Operation.Of<UndrainProxyRequest, UndrainedProxy>(
            "proxies undrain", "Put a drained proxy back into service.", Effect.Changes, ProxyOperations.UndrainAsync,
            new ApiRoute("POST", "/proxies/{node}/undrain", "Let a proxy serve again.")),
        Operation.Of<ReloadProxyRequest, ReloadedProxy>(
            "proxies reload", "Make a proxy read its configuration and certificates again; no session ends.", Effect.Changes, ProxyOperations.ReloadAsync,
            new ApiRoute("POST", "/proxies/{node}/reload", "Let a proxy read its configuration.")),
        Operation.Of<ForgetProxyRequest, ForgottenProxy>(
            "proxies forget", "Stop waiting for a proxy that is switched off and does not come back.", Effect.Changes, ForgetOperation.ForgetAsync,
            new ApiRoute("DELETE", "/proxies/{node}", "Stop waiting for a proxy that is switched off and does not come back.")),
        Operation.Of<PruneProxiesRequest, PrunedProxies>(
            "proxies prune", "Forget the silent proxies that their scheduler, such as Kubernetes, no longer lists.", Effect.Changes, ForgetOperation.PruneAsync),
        Operation.Of<CertificatesRequest, CertificatesAnswer>(
            "certificates", "List the certificates that each proxy serves, or renew the one from ACME.", Effect.Looks, CertificateOperations.ListAsync,
            new ApiRoute("GET", "/certificates", "List the certificates that each proxy serves.")),
        Operation.Of<RenewRequest, RenewAnswer>(
            "certificates renew", "Order a new certificate by ACME now, and wait until all proxies serve it.", Effect.Changes, CertificateOperations.RenewAsync,
            new ApiRoute("POST", "/certificates/renew", "Order a new certificate by ACME now.", "new-key")),

        Operation.Of<StoresRequest, StoresAnswer>(
            "stores", "List the stores, or set one online, offline or drained.", Effect.Looks, StoreOperations.ListAsync,
            new ApiRoute("GET", "/stores", "List the stores.")),
        Operation.Of<AddStoreRequest, AddedStore>(
            "stores add", "Try a mail server's ports, and register it in Consul.", Effect.Changes, (call, request) => call.Cluster.Settings.AddStoreAsync(call, request),
            new ApiRoute("POST", "/stores/{store}/add", "Try a mail server's ports, and register it in Consul.", "meta", "server", "weight", "replace")
            { Needs = ["address"] }),
        Operation.Of<MeasureRequest, MeasureAnswer>(
            "stores measure", "Count the users and the mail of stores that cannot tell themselves. This opens every mailbox of a Dovecot.", Effect.Changes,
            RoomOperations.MeasureAsync, new ApiRoute("POST", "/stores/measure", "Count the users and the mail of stores that cannot tell themselves.", "store")),
        Operation.Of<SuggestRequest, SuggestAnswer>(
            "stores suggest", "Name a store for a new user, chosen at random by free space.", Effect.Looks, RoomOperations.SuggestAsync,
            new ApiRoute("GET", "/stores/suggest", "Name a store for a new user.")),
        Operation.Of<StoreOnlineRequest, StoreStateAnswer>(
            "stores online", "Let proxies use a store again, if it is healthy.", Effect.Changes, StoreOperations.SetStateAsync,
            new ApiRoute("POST", "/stores/{store}/online", "Let users use a store.")),
        Operation.Of<StoreOfflineRequest, StoreStateAnswer>(
            "stores offline", "Stop proxies from using a store: its users get temporary failures at once, even if it is healthy.",
            Effect.Changes, StoreOperations.SetStateAsync,
            new ApiRoute("POST", "/stores/{store}/offline", "Let nobody use a store.")),
        Moving(Interruption.FinishesMoves, Operation.Of<DrainStoreRequest, Ended>(
            "stores drain", "Move every user away from a store. May be interrupted at any time; a second run continues.", Effect.Changes, MoveOperations.DrainStoreAsync,
            ManyMoves("/stores/{store}/drain", "Move every user away from a store.", "to", "weights", "by"))),
        Moving(Interruption.Stops, Operation.Of<PurgeStoreRequest, Ended>(
            "stores purge", "Delete the old copies of users who have left a store. May be interrupted at any time; a second run continues.",
            Effect.Changes, OldCopyOperations.PurgeStoreAsync,
            Purge("/stores/{store}/purge", "Delete the old copies at a store.", "parallel") with { Needs = ["older-than"] })),
        Operation.Of<SetAsideRequest, SetAsideAnswer>(
            "set-aside", "List the mail that moves and purges have set aside, bring it back, or delete it.", Effect.Looks, OldCopyOperations.ListAsync,
            new ApiRoute("GET", "/set-aside", "List the files with mail that moves and purges have set aside.", "user")),
        Moving(Interruption.Stops, Operation.Of<RestoreSetAsideRequest, Ended>(
            "set-aside restore", "Bring a user's set-aside mail back into the live mailbox, without doubles. The files stay.", Effect.Changes,
            OldCopyOperations.RestoreAsync, Merge("/users/{user}/set-aside/restore", "Bring a user's set-aside mail back.", "file"))),
        Operation.Of<DeleteSetAsideRequest, DeletedSetAside>(
            "set-aside delete", "Delete set-aside files for good, on this machine and at the reference stores: by user, by age, or one file.",
            Effect.Changes, DeleteSetAsideOperation.DeleteAsync,
            new ApiRoute("POST", "/set-aside/delete", "Delete set-aside files for good.", "user", "older-than", "file", "force", "dry-run")),

        Operation.Of<ServersRequest, ServersAnswer>(
            "servers", "List the servers of stores that share their mailboxes, or take one out of use.", Effect.Looks, ServerOperations.ListAsync,
            new ApiRoute("GET", "/servers", "List the servers of stores that share their mailboxes.", "store")),
        InLines(Operation.Of<DrainServerRequest, ServerStateAnswer>(
            "servers drain", "Move a server's users to the other servers of the store. If this command is interrupted, the proxies go on.",
            Effect.Changes, ServerOperations.SetStateAsync,
            new ApiRoute("POST", "/servers/{store}/{server}/drain", "Give the users of a server to the others.") { Reports = [typeof(DrainingServer)] })),
        Operation.Of<ServerUsersRequest, ServerUsersAnswer>(
            "servers users", "List the users whom one server of a store serves now.", Effect.Looks, ServerOperations.ListUsersAsync,
            new ApiRoute("GET", "/servers/{store}/{server}/users", "List the users whom one server of a store serves now.")),
        Operation.Of<ServerOnlineRequest, ServerStateAnswer>(
            "servers online", "Let a drained server have users again.", Effect.Changes, ServerOperations.SetStateAsync,
            new ApiRoute("POST", "/servers/{store}/{server}/online", "Give users to a server again.")) with { Json = OperationJson.Line },
        Operation.Of<SwitchServerRequest, ServerStateAnswer>(
            "servers switch", "Give all users of a store to its standby, or back. If this command is interrupted, the proxies go on.", Effect.Changes,
            ServerSwitch.RunAsync,
            new ApiRoute("POST", "/servers/{store}/{server}/switch", "Give all users of a store to this server.", "force")) with { Json = OperationJson.Line },
        Operation.Of<ServerCaughtUpRequest, ServerStateAnswer>(
            "servers caught-up", "Say that a server's copy has all mail, so that it may take over.", Effect.Changes, StandbyOperations.SetCaughtUpAsync,
            new ApiRoute("POST", "/servers/{store}/{server}/caught-up", "Say that a server's copy has all mail.")) with { Json = OperationJson.Line },
        Operation.Of<ServerLostRequest, ServerStateAnswer>(
            "servers lost", "Give up the mail that only a failed server has, so that purges at its store go on.", Effect.Changes,
            StandbyOperations.SetLostAsync,
            new ApiRoute("POST", "/servers/{store}/{server}/lost", "Give up the mail that only a failed server has.")) with { Json = OperationJson.Line },

        Operation.Of<SlotsRequest, SlotsAnswer>(
            "slots", "Show which store has which slots, or change it.", Effect.Looks, StoreOperations.ListSlotsAsync,
            new ApiRoute("GET", "/slots", "Show which store has which slots.")) with { Json = OperationJson.Line },
        Moving(Interruption.FinishesMoves, Operation.Of<RebalanceRequest, Ended>(
            "slots rebalance", "Spread the slots over the stores by weight, with their users. As few slots as possible move. May be interrupted at any time.",
            Effect.Changes, MoveOperations.RebalanceAsync,
            ManyMoves("/slots/rebalance", "Share the slots out among the stores.", "add", "weights", "by", "budget", "window"))),
        Moving(Interruption.FinishesMoves, Operation.Of<AssignSlotsRequest, Ended>(
            "slots assign", "Move a range of slots to a store, with their users.", Effect.Changes, MoveOperations.AssignSlotsAsync,
            ManyMoves("/slots/assign", "Move a range of slots to a store, with their users.") with { Needs = ["range", "store"] })),

        Operation.Of<DomainsRequest, DomainsAnswer>(
            "domain list", "List the domains that are routed to a store. Pins and homes of single users come first.", Effect.Looks,
            DomainsOperation.ListAsync, new ApiRoute("GET", "/domains", "List the domains that are routed to a store.")),
        Moving(Interruption.FinishesMoves, Operation.Of<MoveDomainRequest, Ended>(
            "domain move", "Move the users of a domain to a store, and then change the domain's key. May be interrupted at any time.", Effect.Changes,
            MoveOperations.MoveDomainAsync,
            ManyMoves("/domains/{domain}/move", "Move the users of a domain to a store, and then change the domain's key.") with { Needs = ["store"] })),

        ForSupport(Operation.Of<LockDomainRequest, LockAnswer>(
            "domain lock", "Stop the logins and the sending of all users of a domain, and end their sessions. Mail still arrives.", Effect.Changes,
            LockOperations.SetDomainAsync, new ApiRoute("POST", "/domains/{domain}/lock", "Stop the logins and the sending of a domain's users.", "reason"))),
        ForSupport(Operation.Of<UnlockDomainRequest, LockAnswer>(
            "domain unlock", "End the lock of a domain. Locks of single users stay.", Effect.Changes, LockOperations.SetDomainAsync,
            new ApiRoute("POST", "/domains/{domain}/unlock", "End the lock of a domain."))),
        Operation.Of<PinsRequest, PinsAnswer>(
            "pins", "List and count the pins, export them, or remove the needless ones.", Effect.Looks, PinOperations.ListAsync,
            new ApiRoute("GET", "/pins", "List and count the pins, and name those without effect.", "store", "limit", "no-check")),
        Operation.Of<ExportPinsRequest, ExportedPins>(
            "pins export", "Print user and store of each plain pin as CSV, for a directory that MailProxy may not write.", Effect.Looks, PinOperations.ExportAsync,
            new ApiRoute("GET", "/pins/export", "List user and store of each plain pin.")),
        Operation.Of<PrunePinsRequest, PrunedPins>(
            "pins prune", "Remove each plain pin without which every proxy would send the user to the same store.", Effect.Changes, PinOperations.PruneAsync,
            new ApiRoute("POST", "/pins/prune", "Remove the pins that another rule has made needless.", "write", "dry-run")),
        Operation.Of<JobsRequest, JobsAnswer>(
            "jobs", "List the moves, drains, rebalances and purges that nodes run for the admin API, or follow or stop one.", Effect.Looks, JobOperations.ListAsync,
            new ApiRoute("GET", "/jobs", "List the jobs, the newest first.")),
        InLines(Operation.Of<FollowJobRequest, Ended>(
            "jobs follow", "Show a job's progress until it ends. The exit code is 0 if it is done.", Effect.Looks, JobOperations.FollowAsync,
            new ApiRoute("GET", "/jobs/{job}/follow", "Show a job's progress until it ends.") { IsLive = true, Reports = [typeof(JobAnswer)] })),
        Operation.Of<StopJobRequest, JobAnswer>(
            "jobs stop", "Stop a job: its node finishes or undoes the moves that have begun. Or give a failed job up.", Effect.Changes, JobOperations.StopAsync,
            new ApiRoute("POST", "/jobs/{job}/stop", "Stop a job, and wait until it has ended.")),
    ];

    public static Operation For(Request request) => For(request.GetType());

    public static Operation For(Type request) => All.First(operation => operation.RequestType == request);

    private static Operation ForSupport(Operation operation) => operation with { LeastRole = AdminRole.Support };

    private static Operation InLines(Operation operation) => operation with { Json = OperationJson.Line, TellsProgress = true };

    private static Operation Moving(Interruption interruption, Operation operation) =>
        operation with { Json = OperationJson.SparseLine, TellsProgress = true, Interruption = interruption };

    private static ApiRoute OneMove(string path, string summary, params string[] options) =>
        new("POST", path, summary, options) { Returns = [typeof(MoveEnd)], Reports = MoveReports };

    private static ApiRoute Purge(string path, string summary, string option) => new("POST", path, summary, option, "dry-run")
    {
        Returns = [typeof(PurgeEnd)],
        Reports = [typeof(PurgeProgress), typeof(PurgedCopy), typeof(PurgeFailure), typeof(MoveProblem)],
    };

    private static ApiRoute Merge(string path, string summary, string option) =>
        new("POST", path, summary, option, "old-name") { Returns = [typeof(MergeEnd)], Reports = [typeof(MoveProblem)] };

    // With dry-run, the last report is the plan.
    private static ApiRoute ManyMoves(string path, string summary, params string[] options) =>
        new("POST", path, summary, [.. options, "parallel", "rate", "timeout", "dry-run", "accept-new-uidls", "accept-loss"])
        { Returns = [typeof(BulkMoveEnd), typeof(BulkMovePlan)], Reports = BulkReports };
}
