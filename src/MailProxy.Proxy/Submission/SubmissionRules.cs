namespace MailProxy.Proxy.Submission;

/// <summary>
/// Checks which sender addresses a user may use, and how much the user may send within an hour. The details of a refusal are only in the log, and not in the
/// reply to the client.
/// </summary>
internal sealed class SubmissionRules(DirectoryUser user, SessionContext session, RelayServices services, SessionDeadline deadline)
{
    private readonly SubmissionOptions _options = services.Settings.Submission;

    // What the open transaction has taken of the user's allowances.
    private readonly List<(Recipient Recipient, RateCharge Charge)> _recipients = [];
    private RateCharge _message;

    /// <summary>The most recipients of one message.</summary>
    public int MaxRecipients => _options.Recipients > 0 ? _options.Recipients : int.MaxValue;

    /// <summary>Checks the sender of a message, and counts the message. Returns the reply if the sender is refused, otherwise null.</summary>
    public async ValueTask<RelayReply?> JudgeSenderAsync(string sender)
    {
        var failure = await MayUseAsync(MailboxText.Plain(sender));
        if (failure is not null)
        {
            return await RefuseAsync(failure);
        }

        if (await services.Rates.TakeAsync(SubmissionCount.Messages, user.Name, _options.MessagesPerHour) is { } charge)
        {
            _message = charge;
        }
        else
        {
            failure = (ProxyFailure.SubmissionLimited,
                $"{_options.MessagesPerHour} messages within an hour (Submission:{nameof(SubmissionOptions.MessagesPerHour)})");
        }

        return await RefuseAsync(failure);
    }

    /// <summary>Counts the recipients, and refuses those beyond a limit. The group must be one recipient, or fit into <see cref="MaxRecipients"/>.</summary>
    /// <param name="present">The number of recipients that the message already has.</param>
    public async ValueTask JudgeRecipientsAsync(List<Recipient> group, int present)
    {
        if (present >= MaxRecipients)
        {
            group.ForEach(static recipient => recipient.Refuse(MailboxLimit.TooMany));
            return;
        }

        // Redis gets these requests on one connection, and so counts them in order.
        var charges = await Task.WhenAll(
            group.Select(_ => services.Rates.TakeAsync(SubmissionCount.Recipients, user.Name, _options.RecipientsPerHour).AsTask()));
        await session.Connection.ReturnHomeAsync();
        for (var i = 0; i < group.Count; i++)
        {
            if (charges[i] is { } charge)
            {
                _recipients.Add((group[i], charge));
            }
            else
            {
                var detail = $"{_options.RecipientsPerHour} recipients within an hour (Submission:{nameof(SubmissionOptions.RecipientsPerHour)})";
                group[i].Refuse((await RefuseAsync((ProxyFailure.SubmissionLimited, detail)))!);
            }
        }
    }

    /// <summary>Gives back what a recipient has taken that is refused at RCPT.</summary>
    public void Refused(Recipient recipient)
    {
        var index = _recipients.FindLastIndex(entry => entry.Recipient == recipient);
        if (index >= 0)
        {
            services.Rates.GiveBack(_recipients[index].Charge);
            _recipients.RemoveAt(index);
        }
    }

    /// <summary>Ends a transaction. The message and each recipient still count only if the client has heard 250, or if a server may have taken it.</summary>
    /// <param name="transaction">Null if none has begun.</param>
    public void Settle(RelayTransaction? transaction)
    {
        if (transaction is not { IsAcknowledged: true })
        {
            GiveBackUnsent(transaction?.Recipients ?? []);
        }

        _message = default;
        _recipients.Clear();
    }

    private void GiveBackUnsent(List<Recipient> recipients)
    {
        var unsent = recipients.Where(static recipient => !recipient.Deliveries.Exists(static delivery => delivery.MayBeTaken))
            .Select(static recipient => recipient.Address).ToHashSet(StringComparer.Ordinal);
        var isNothingSent = unsent.Count == recipients.Count;
        if (isNothingSent)
        {
            services.Rates.GiveBack(_message);
        }

        // A recipient that a milter has replaced is in no list, and counts if the message has reached anybody.
        foreach (var (recipient, charge) in _recipients)
        {
            if (isNothingSent || unsent.Contains(recipient.Address))
            {
                services.Rates.GiveBack(charge);
            }
        }
    }

    private async ValueTask<(ProxyFailure Failure, string Detail)?> MayUseAsync(string sender)
    {
        if (_options.Sender == SenderRule.Any || sender.Length == 0 || sender.Equals(user.Name, StringComparison.OrdinalIgnoreCase)
            || (_options.Sender == SenderRule.OwnDomain && DomainOf(sender).Equals(DomainOf(user.Name), StringComparison.OrdinalIgnoreCase)))
        {
            return null;
        }

        var found = await services.Directory.LookUpAsync(sender, deadline.Token);
        return found.Outcome switch
        {
            LookupOutcome.Found when found.Users.Any(other => other.Name == user.Name)
                && !found.OnlyReceivers.Contains(user.Name) => null,
            LookupOutcome.TemporarilyUnavailable => (ProxyFailure.DirectoryUnavailable, found.Detail),
            _ => (ProxyFailure.SenderNotOwned, $"<{sender}> (Submission:{nameof(SubmissionOptions.Sender)})"),
        };
    }

    private static string DomainOf(string address) => address[(address.LastIndexOf('@') + 1)..];

    private async ValueTask<RelayReply?> RefuseAsync((ProxyFailure Failure, string Detail)? failure)
    {
        await session.Connection.ReturnHomeAsync();
        if (failure is not var (kind, detail))
        {
            return null;
        }

        services.Metrics.Failed(session.Listener.Name, kind);
        SubmissionLog.Refused(services.Logger, FailureTable.Of(kind).Level, session.Listener.Name, user.Name, session.Id, FailureTable.LabelOf(kind), detail);
        return RelayReply.Of(kind) with { Cause = new(kind, detail, null) };
    }
}

/// <summary>The envelope senders that a user may use. The empty sender is always allowed, because notifications need it (RFC 8098 3).</summary>
public enum SenderRule
{
    /// <summary>The user's name, and every address and alias that the directory has for the user.</summary>
    Own,

    /// <summary>
    /// All addresses that <see cref="Own"/> allows, and any address in the user's domain: the user bob@example.com may use every address at example.com.
    /// </summary>
    OwnDomain,

    Any,
}

public enum SubmissionCount
{
    Messages,

    /// <summary>The number of RCPT commands. A group counts as one.</summary>
    Recipients,
    Logins,
}

/// <summary>Log lines about submission. Each event id must be unique in this C# project.</summary>
internal static partial class SubmissionLog
{
    [LoggerMessage(EventId = 8, Message = "{Protocol} submission of {User} in {Session} refused: {Failure} ({Detail})")]
    public static partial void Refused(ILogger logger, LogLevel level, string protocol, string user, string session, string failure, string detail);
}
