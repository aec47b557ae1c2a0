namespace MailProxy.Proxy.Relay;

/// <summary>Reads the RCPT commands that the client sent together (RFC 2920), so that their stores are asked at the same time.</summary>
/// <param name="rules">The rules for the user who sends the message, or null if nobody has logged in.</param>
internal sealed class PipelinedRecipients(RelayClient client, EnvelopeParser parser, SubmissionRules? rules)
{
    // The maximum number of recipients that the proxy sends to their stores at the same time. One read of the connection rarely contains more RCPT commands.
    private const int MaxGroup = 100;

    /// <summary>Adds a recipient, and all recipients whose RCPT commands have already arrived. Returns the replies, in order.</summary>
    public async ValueTask<IReadOnlyList<RelayReply>> AddAsync(RelayTransaction transaction, Recipient first, MilterChain? milters)
    {
        if (rules is not null || milters is not null)
        {
            return Tell(transaction, [first], [await AddOneAsync(transaction, first, milters)]);
        }

        List<Recipient> group = [first];
        while (group.Count < MaxGroup && TryReadNext(out var next))
        {
            group.Add(next);
        }

        return Tell(transaction, group, await transaction.AddAsync(group));
    }

    private static IReadOnlyList<RelayReply> Tell(RelayTransaction transaction, List<Recipient> recipients, IReadOnlyList<RelayReply> replies)
    {
        for (var i = 0; i < replies.Count; i++)
        {
            transaction.Trail.Asked(transaction, recipients[i], replies[i]);
        }

        return replies;
    }

    // Each recipient needs its answer before the next one is checked, because rules and milters must know which earlier recipients were accepted.
    private async ValueTask<RelayReply> AddOneAsync(RelayTransaction transaction, Recipient recipient, MilterChain? milters)
    {
        var reply = (rules is null ? null : await rules.JudgeRecipientAsync(transaction.Recipients.Count)) ?? (await transaction.AddAsync([recipient]))[0];
        if (reply.IsPositive && milters is not null && await milters.RecipientAsync(recipient.Address) is { } refused)
        {
            transaction.Recipients.RemoveAt(transaction.Recipients.Count - 1);
            return refused;
        }

        return reply;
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
