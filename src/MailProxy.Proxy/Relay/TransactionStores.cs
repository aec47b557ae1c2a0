namespace MailProxy.Proxy.Relay;

/// <summary>
/// The transactions of one message with all its stores. The proxy connects to all stores in parallel, and then sends RCPT to them in parallel, so that a slow
/// store does not delay the others. With some transports this runs on several threads, so the code for different stores must not share mutable data.
/// </summary>
internal sealed class TransactionStores(RelayEnvelope envelope, SessionContext session, SessionServices services, SessionDeadline deadline) : IAsyncDisposable
{
    // The transactions, with Delivery.TransactionKey as the key.
    private readonly Dictionary<string, StoreTransaction> _transactions = new(StringComparer.Ordinal);
    private readonly StoreOpener _opener = new(envelope, session, services);

    public IReadOnlyList<StoreTransaction> WithRecipients => [.. _transactions.Values.Where(static transaction => transaction.Recipients.Count > 0)];

    /// <summary>
    /// Asks the stores whether they accept the recipients. A recipient, such as an alias, may need several stores. If one of them cannot be reached, the proxy
    /// refuses the recipient without asking the others. Otherwise it would have to undo their RCPT commands.
    /// </summary>
    /// <param name="recipients">The recipients, in order. Recipients that were already refused are skipped.</param>
    /// <param name="refuse">Logs a failure, and returns the reply to the client.</param>
    public async ValueTask AskAsync(IReadOnlyList<Recipient> recipients, Func<Recipient, FailureReport, RelayReply> refuse)
    {
        // A second round is needed if an idle connection turned out to be closed.
        for (var isFirst = true; ; isFirst = false)
        {
            var failed = await OpenAsync(Unanswered(recipients), mayReuse: isFirst);
            foreach (var recipient in failed is null ? [] : recipients)
            {
                if (recipient.State == RecipientState.Named
                    && recipient.Deliveries.Find(delivery => failed!.ContainsKey(delivery.TransactionKey)) is { } lost)
                {
                    recipient.Refuse(refuse(recipient, failed![lost.TransactionKey]));
                }
            }

            var deliveries = Unanswered(recipients);
            if (deliveries.Count == 0)
            {
                return;
            }

            await AskAllAsync(deliveries);
            if (!isFirst || !await ForgetStaleAsync(deliveries))
            {
                return;
            }
        }
    }

    /// <summary>Follows a referral: asks the named store to take the recipient. Returns false if the store cannot be reached.</summary>
    public async ValueTask<bool> AskAsync(Delivery delivery)
    {
        if (await OpenAsync([delivery], mayReuse: true) is null)
        {
            await AskAllAsync([delivery]);
            if (!await ForgetStaleAsync([delivery]))
            {
                return true;
            }

            if (await OpenAsync([delivery], mayReuse: false) is null)
            {
                await AskAllAsync([delivery]);
                return true;
            }
        }

        return false;
    }

    /// <summary>
    /// An alias may lead to several stores. If one of them refuses its RCPT, this method undoes the RCPT at the others. Also drops broken transactions without
    /// recipients, so that the next recipient gets a new transaction.
    /// </summary>
    public async ValueTask TakeBackAsync(IReadOnlyCollection<Delivery> deliveries)
    {
        if (deliveries.Count > 0)
        {
            using var limit = deadline.Within(services.Settings.Limits.StoreLogin);
            var groups = deliveries.GroupBy(static delivery => delivery.Transaction!).ToList();
            if (groups is [var only])
            {
                await only.Key.TakeBackAsync([.. only], deadline.Token);
            }
            else
            {
                await Task.WhenAll(groups.Select(group => group.Key.TakeBackAsync([.. group], deadline.Token).AsTask()));
                await session.Connection.ReturnHomeAsync();
            }
        }

        foreach (var (key, transaction) in _transactions)
        {
            if (transaction is { Fault: not null, Recipients.Count: 0 })
            {
                _transactions.Remove(key);
                await transaction.DisposeAsync();
            }
        }
    }

    /// <summary>Drops the unfinished transactions, so that their stores keep nothing.</summary>
    public async ValueTask DisposeAsync()
    {
        foreach (var transaction in _transactions.Values)
        {
            await transaction.DisposeAsync();
        }

        _transactions.Clear();
    }

    private static List<Delivery> Unanswered(IReadOnlyList<Recipient> recipients)
    {
        var deliveries = new List<Delivery>(recipients.Count);
        foreach (var recipient in recipients)
        {
            foreach (var delivery in recipient.Deliveries)
            {
                if (recipient.State == RecipientState.Named && delivery.Reply is null && !deliveries.Contains(delivery))
                {
                    deliveries.Add(delivery);
                }
            }
        }

        return deliveries;
    }

    // Opens the missing transactions. Returns null if all are open. Otherwise returns the failures, keyed by Delivery.TransactionKey.
    private async ValueTask<Dictionary<string, FailureReport>?> OpenAsync(List<Delivery> deliveries, bool mayReuse)
    {
        Dictionary<string, FailureReport>? failed = null;
        List<Delivery>? missing = null;
        foreach (var delivery in deliveries)
        {
            if (!_transactions.TryGetValue(delivery.TransactionKey, out var present))
            {
                missing ??= [];
                if (!missing.Exists(other => other.TransactionKey == delivery.TransactionKey))
                {
                    missing.Add(delivery);
                }
            }
            else if (present.Fault is not null)
            {
                (failed ??= [])[delivery.TransactionKey] = present.FaultReport with { Failure = ProxyFailure.StoreTemporaryFailure };
            }
        }

        if (missing is [var only])
        {
            Add(only, await _opener.OpenAsync(only.Node, only.IsSmarthost, mayReuse, deadline), ref failed);
        }
        else if (missing is not null)
        {
            var opened = await OpenAllAsync(missing, mayReuse);
            for (var i = 0; i < missing.Count; i++)
            {
                Add(missing[i], opened[i], ref failed);
            }
        }

        return failed;
    }

    private void Add(Delivery delivery, Outcome<StoreTransaction> opened, ref Dictionary<string, FailureReport>? failed)
    {
        if (opened.IsDone)
        {
            _transactions[delivery.TransactionKey] = opened.Value;
        }
        else
        {
            (failed ??= [])[delivery.TransactionKey] = opened.Report!;
        }
    }

    private async ValueTask<Outcome<StoreTransaction>[]> OpenAllAsync(List<Delivery> deliveries, bool mayReuse)
    {
        var opening = deliveries.ConvertAll(delivery => OpenOneOfManyAsync(delivery, mayReuse));
        try
        {
            return await Task.WhenAll(opening);
        }
        catch
        {
            foreach (var done in opening.Where(task => task.IsCompletedSuccessfully && task.Result.IsDone))
            {
                await done.Result.Value!.DisposeAsync();
            }

            throw;
        }
        finally
        {
            await session.Connection.ReturnHomeAsync();
        }
    }

    // The connections to the stores are opened in parallel, so each attempt has its own deadline. When the session's deadline passes, all attempts are
    // cancelled.
    private async Task<Outcome<StoreTransaction>> OpenOneOfManyAsync(Delivery delivery, bool mayReuse)
    {
        using var own = new SessionDeadline(services.Deadlines, services.Settings.Limits.RelayMessage, CancellationToken.None, deadline.Token);
        return await _opener.OpenAsync(delivery.Node, delivery.IsSmarthost, mayReuse, own);
    }

    private async ValueTask AskAllAsync(List<Delivery> deliveries)
    {
        using var limit = deadline.Within(services.Settings.Limits.StoreLogin);
        if (deliveries is [var only])
        {
            await _transactions[only.TransactionKey].AskAsync(deliveries, deadline.Token);
            return;
        }

        var groups = deliveries.GroupBy(static delivery => delivery.TransactionKey).ToList();
        await Task.WhenAll(groups.Select(group => _transactions[group.Key].AskAsync([.. group], deadline.Token).AsTask()));
        await session.Connection.ReturnHomeAsync();
    }

    // Drops idle connections that turned out to be closed, so that new ones are opened.
    private async ValueTask<bool> ForgetStaleAsync(List<Delivery> deliveries)
    {
        var isAny = false;
        foreach (var delivery in deliveries.Where(static delivery => delivery.Transaction is { WasStale: true }))
        {
            isAny = true;
            (delivery.Reply, delivery.Transaction) = (null, null);
            if (_transactions.Remove(delivery.TransactionKey, out var stale))
            {
                await stale.DisposeAsync();
            }
        }

        return isAny;
    }
}
