namespace MailProxy.Proxy.Relay;

/// <summary>Reads the RCPT commands that the client sent together (RFC 2920), so that their stores are asked at the same time.</summary>
/// <param name="rules">The rules for the user who sends the message, or null if nobody has logged in.</param>
internal sealed class PipelinedRecipients(RelayClient client, EnvelopeParser parser, LimitOptions limits, SubmissionRules? rules)
{
    // The maximum number of recipients that the proxy sends to their stores at the same time. One read of the connection rarely contains more RCPT commands.
    private const int MaxGroup = 100;

    /// <summary>Adds a recipient, and all recipients whose RCPT commands have already arrived. Returns the replies, in order.</summary>
    public async ValueTask<IReadOnlyList<RelayReply>> AddAsync(RelayTransaction transaction, Recipient first, MilterChain? milters)
    {
        // A group has at most as many recipients as the limits still allow, because a refused one leaves its place to a later one.
        var limit = Math.Min(limits.Recipients, rules?.MaxRecipients ?? int.MaxValue);
        var most = rules is null && milters is null ? MaxGroup : Math.Min(MaxGroup, limit - transaction.Named.Count);
        List<Recipient> group = [first];
        while (group.Count < most && TryReadNext(out var next))
        {
            group.Add(next);
        }

        if (rules is not null)
        {
            await rules.JudgeRecipientsAsync(group, transaction.Named.Count);
        }

        var replies = await transaction.AddAsync(group);
        for (var i = 0; i < replies.Length; i++)
        {
            var recipient = group[i].First ?? group[i];

            // A milter answers one command at a time.
            if (replies[i].IsPositive && milters is not null && await milters.RecipientAsync(recipient.Address) is { } refused)
            {
                transaction.Withdraw(recipient);
                replies[i] = refused;
            }

            if (!replies[i].IsPositive)
            {
                rules?.Refused(group[i]);
            }

            await transaction.Trail.AskedAsync(transaction, recipient, replies[i]);
        }

        foreach (var recipient in group.Where(static recipient => recipient.State == RecipientState.Refused))
        {
            recipient.Release();
        }

        return replies;
    }

    // Reads the next command only if it is a valid RCPT. Any other command stays unread, and RelayDialogue reads it later.
    private bool TryReadNext([NotNullWhen(true)] out Recipient? recipient)
    {
        recipient = null;
        if (client.PeekAhead() is { } line && SmtpCommand.TryParse(new ReadOnlySequence<byte>(line), out var command) == ReadStatus.Done
            && command.Verb == "RCPT")
        {
            recipient = parser.ParseRecipient(command.Argument).Recipient;
        }

        if (recipient is null)
        {
            return false;
        }

        client.TakeAhead();
        return true;
    }
}
