using MailProxy.Store.Sieve;

namespace MailProxy.Store.Engine.Filters;

/// <summary>
/// Runs the recipients' Sieve scripts for the delivery of one message. Redirects are sent before the commit, so that the message can still go into the user's
/// mailbox if a redirect fails. Vacation replies are sent after the commit, so that only delivered mail is answered.
/// </summary>
internal sealed class FilteredDelivery(StoreParts parts, MessageDraft draft, FilterEnvelope envelope)
{
    private const string RedirectField = "X-Sieve-Redirected-From";

    // A message with more than this many Received fields counts as a mail loop. Postfix has the same limit.
    private const int MaxHops = 50;

    private readonly SieveMessage _message = new(envelope.Sender, draft.Size, draft.OpenContent);

    // For each user with a script, an outcome for each of AddressesOf(user).
    private readonly Dictionary<string, List<SieveOutcome>> _outcomes = new(StringComparer.Ordinal);

    private string Sender => envelope.Sender;

    private SieveOptions Options => parts.Options.Sieve;

    private ILogger Logger => parts.Logger;

    /// <summary>The maximum number of extra copies that the scripts store. For each user, every copy of the message after the first is extra.</summary>
    public int ExtraCopies => _outcomes.Values.Sum(runs => Math.Max(0, runs.Sum(run => run.Filings.Count) - 1));

    /// <summary>Returns the mailboxes that get the message, for each user. Only the committer's thread may call this method.</summary>
    public Dictionary<string, IReadOnlyList<FilingTarget>> Place(List<UserState> users) => users.ToDictionary(
        user => user.Name,
        user => _outcomes.TryGetValue(user.Name, out var runs) ? FilingTarget.OfRuns(runs, user, parts.Options) : FilingTarget.Inbox);

    /// <summary>Runs the users' scripts, and sends their redirects.</summary>
    /// <exception cref="StoreFaultException">A user is not served here, or the store has failed.</exception>
    public async Task BeginAsync(List<string> users, DeliveryId? id)
    {
        foreach (var user in users.Where(parts.Filters.MayHaveScript))
        {
            if (parts.Filters.ReadScripts(user) is not { Active.Length: > 0 } scripts)
            {
                continue;
            }

            _outcomes[user] = [.. AddressesOf(user).Select(address => Run(user, address, scripts))];
            if (_outcomes[user].Find(run => run.Error is not null)?.Error is { } error)
            {
                Logger.LogInformation("The Sieve script of {User} failed, so the message goes to INBOX: {Problem}", user, error);
            }
        }

        var redirecting = users.FindAll(user => _outcomes.TryGetValue(user, out var runs) && runs.Exists(run => run.Redirects.Count > 0));
        if (redirecting.Count == 0)
        {
            return;
        }

        // A redirect cannot be taken back. So two things are checked first. If this store does not serve one of the users, the delivery fails here. If a user
        // already has the message from an earlier attempt, that user's redirects are skipped.
        var due = await parts.Committer.SubmitAsync(
            group =>
            {
                users.ForEach(group.MustServe);
                return redirecting.FindAll(user => id is null || !group.Deliveries.IsRepeat(user, id));
            },
            CancellationToken.None);

        // A parallel delivery may be taken for the repeat before this one is committed. This one must then not vanish.
        foreach (var user in redirecting.Except(due))
        {
            _outcomes[user][0].Filings.Insert(0, Filing.Keep);
        }

        using var deadline = new CancellationTokenSource(Options.RelayTimeout, parts.Time);
        foreach (var user in due)
        {
            await RedirectAsync(user, _outcomes[user], deadline.Token);
        }
    }

    /// <summary>Sends the vacation replies. Failures are only logged, because the message is delivered.</summary>
    /// <param name="repeats">The users who had the message already.</param>
    public async Task EndAsync(IReadOnlyList<string> repeats)
    {
        using var deadline = new CancellationTokenSource(Options.RelayTimeout, parts.Time);
        foreach ((var user, var runs) in _outcomes.Where(pair => !repeats.Contains(pair.Key)))
        {
            try
            {
                if (ChooseReply(user, runs) is { } reply)
                {
                    await ReplyAsync(user, reply.Address, reply.Vacation, deadline.Token);
                }
            }
            catch (Exception error)
            {
                Logger.LogWarning(error, "The vacation reply of {User} to <{Sender}> failed", user, Sender);
            }
        }
    }

    // The user's name comes first. It also stands for an address that a script could not read.
    private IEnumerable<string> AddressesOf(string user) => envelope.OriginalsOf(user)
        .Select(address => address.Length == 0 || SieveAddress.TryRead(address) is null ? user : address)
        .OrderBy(address => address != user);

    private SieveOutcome Run(string user, string address, UserScripts scripts)
    {
        try
        {
            // A script that came from another store may use redirect or vacation, although this store has no relay. The script is accepted anyway, so that its
            // other actions still run.
            return SieveScript.TryRead(scripts.Texts[scripts.Active], maySend: true, out var error) is { } script
                ? SieveRun.Run(
                    script, new(_message, address, parts.Time.GetLocalNow(), name => HasMailbox(user, name), Options.RecipientDelimiter))
                : SieveOutcome.Failed(error);
        }
        catch (Exception error)
        {
            Logger.LogWarning(error, "The Sieve script of {User} could not read a message", user);
            return SieveOutcome.Failed("the message cannot be read.");
        }
    }

    private bool HasMailbox(string user, string name) =>
        MailboxName.TryNormalize(name, out var normal) && parts.Users.Read(user, state => state.Mailboxes.GetValueOrDefault(normal)?.Mailbox is not null);

    private async Task RedirectAsync(string user, List<SieveOutcome> runs, CancellationToken stop)
    {
        var obstacle = Options.MaySend ? FindLoop(user) : "Store:Sieve:RelayHost is not set.";
        foreach (var address in runs.SelectMany(run => run.Redirects).Distinct(StringComparer.OrdinalIgnoreCase))
        {
            await using var content = draft.OpenContent();

            // The Return-Path field that this store added is left out of the redirect, because only the final delivery adds this field (RFC 5321 4.4).
            var first = Encoding.UTF8.GetBytes($"Return-Path: <{Sender}>\r\n");
            var start = new byte[first.Length];
            await content.ReadAtLeastAsync(start, start.Length, throwOnEndOfStream: false, CancellationToken.None);
            content.Position = start.AsSpan().SequenceEqual(first) ? first.Length : 0;
            var head = Encoding.UTF8.GetBytes($"{RedirectField}: {user}\r\n");
            if ((obstacle ?? await SmtpSender.SendAsync(Options, Sender, address, head, content, stop)) is { } problem)
            {
                Logger.LogWarning("A message for {User} was not redirected to <{Address}>, so it goes to INBOX: {Problem}", user, address, problem);
                runs.First(run => run.Redirects.Contains(address)).Filings.Insert(0, Filing.Keep);
            }
            else
            {
                Logger.LogInformation("A message for {User} from <{Sender}> was redirected to <{Address}>", user, Sender, address);
            }
        }
    }

    private string? FindLoop(string user)
    {
        try
        {
            return _message.Values(RedirectField).Contains(user, StringComparer.OrdinalIgnoreCase) || _message.Values("Received").Count() > MaxHops
                ? "The message is in a loop." : null;
        }
        catch (CutViewException)
        {
            return "The message's header exceeds a limit, so a loop cannot be ruled out.";
        }
    }

    // A message gets at most one reply from a user, however many of the user's addresses it names.
    private (string Address, Vacation Vacation)? ChooseReply(string user, List<SieveOutcome> runs)
    {
        string? obstacle = null;
        foreach (var (original, run) in AddressesOf(user).Zip(runs))
        {
            if (run.Vacation is not { } vacation)
            {
                continue;
            }

            var address = VacationReply.AddressFor(_message, user, original);
            obstacle = Options.MaySend ? VacationReply.FindObstacle(vacation, _message, user, address) : "Store:Sieve:RelayHost is not set";
            if (obstacle is null)
            {
                return (address, vacation);
            }
        }

        if (obstacle is not null)
        {
            Logger.LogInformation("A message for {User} from <{Sender}> gets no vacation reply: {Reason}", user, Sender, obstacle);
        }

        return null;
    }

    private async Task ReplyAsync(string user, string address, Vacation vacation, CancellationToken stop)
    {
        var (now, id) = (parts.Time.GetLocalNow(), AnsweredSenders.IdOf(Sender, vacation.Handle));
        var reply = VacationReply.Write(vacation, _message, address, now);

        // The reply is recorded first, so that neither a crash nor a parallel delivery causes a second reply.
        if (!await parts.FilterChanges.ChangeAnsweredAsync(
            user, list => AnsweredSenders.Has(list, id, now.AddDays(-vacation.Days)) ? null : AnsweredSenders.With(list, id, now)))
        {
            return;
        }

        // The empty sender keeps other programs from answering the reply (RFC 5230 5.1).
        if (await SmtpSender.SendAsync(Options, "", Sender, reply, Stream.Null, stop) is { } problem)
        {
            Logger.LogWarning("The vacation reply of {User} to <{Sender}> was not sent: {Problem}", user, Sender, problem);
            await parts.FilterChanges.ChangeAnsweredAsync(user, list => AnsweredSenders.Without(list, id));
            return;
        }

        Logger.LogInformation("{User} sent a vacation reply to <{Sender}>", user, Sender);
    }
}
