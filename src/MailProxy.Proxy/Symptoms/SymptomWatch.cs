using System.Numerics;

namespace MailProxy.Proxy.Symptoms;

/// <summary>
/// Notices that what worked has stopped working at a listener or a store, whatever the cause (docs/develop/symptoms.md). Thread-safe.
/// </summary>
public sealed class SymptomWatch(TimeProvider time)
{
    // A directory may name any address as a store. Further stores are watched only by way of the listeners.
    private const int MostStores = 1_000;

    // An address with so many users is a webmail server, a NAT or a load balancer.
    private const int UsersOfASharedAddress = 5;

    private readonly KnownClients _known = new();
    private readonly WatchedSubjects _listeners = new(int.MaxValue);
    private readonly WatchedSubjects _stores = new(MostStores);
    private uint _refusals;

    public void Succeeded(in Attempt attempt)
    {
        var listener = ListenerOf(attempt);
        var keys = KeysOf(attempt, listener);
        if (attempt.HasGoodbye is { } hasGoodbye && !IsUsualEnd(hasGoodbye, keys.Client, keys.User))
        {
            Failed(attempt, OutcomeCodes.SessionDropped, $"{attempt.Name} has not logged out");
            return;
        }

        var isKnown = attempt.IsProven;
        if (!isKnown)
        {
            isKnown = _known.Add(keys.Client, keys.User);
            _known.Add(keys.Address, keys.User);
        }

        if (attempt.Recipient is { } recipient)
        {
            _known.Add(KeyOfRecipient(recipient), keys.User);
        }

        listener.Of(attempt.Kind).Succeeded(keys.Client, keys.Address, isKnown);
        StoreWatchOf(attempt)?.Succeeded(keys.Client, keys.Address, isKnown);
    }

    /// <param name="detail">For operators. It may have a client's text.</param>
    public void Failed(in Attempt attempt, OutcomeCode code, string detail)
    {
        if (code.Weight == OutcomeWeight.None)
        {
            return;
        }

        var listener = ListenerOf(attempt);
        var keys = KeysOf(attempt, listener);
        var earlierUsers = _known.UsersOf(keys.Client);
        var failure = new FailureClass(code, IsKnown: (attempt.IsProven || earlierUsers != 0) && code.Weight != OutcomeWeight.OnlyInCollapse);

        // The successes of other users there do not show that this one is served.
        var client = keys.Client;
        if (code == OutcomeCodes.ConnectionLimit && BitOperations.PopCount(earlierUsers) is >= UsersOfASharedAddress and var sharing)
        {
            client = KnownClients.KeyOf(client, Interlocked.Increment(ref _refusals) % (uint)sharing);
        }

        var (users, now) = (UsersOf(attempt, earlierUsers), time.GetUtcNow());
        listener.Of(attempt.Kind).Failed(failure, new(client, keys.Address, users), detail, now);
        if (code.Part == FaultyPart.Store)
        {
            StoreWatchOf(attempt)?.Failed(failure, new(client, keys.Address, users), detail, now);
        }
    }

    /// <summary>True if mail for this address was taken lately.</summary>
    public bool HasTakenMailFor(string recipient) => _known.UsersOf(KeyOfRecipient(recipient)) != 0;

    /// <summary>Call this every 10 s.</summary>
    public void EndStep(WatchOptions options)
    {
        var now = time.GetUtcNow();
        foreach (var subject in _listeners.All.Concat(_stores.All))
        {
            foreach (var (_, watch) in subject.Watches)
            {
                watch.EndStep(now, options);
            }
        }
    }

    public IEnumerable<Symptom> Find() => SymptomsOf(_stores, areStores: true).Concat(SymptomsOf(_listeners, areStores: false));

    private static IEnumerable<Symptom> SymptomsOf(WatchedSubjects subjects, bool areStores) =>
        from subject in subjects.All
        from watched in subject.Watches
        let failing = watched.Watch.Failing
        where failing is not null
        select new Symptom(subject.Name, areStores, watched.Kind, failing);

    private static ulong KeyOfRecipient(string recipient) => KnownClients.KeyOf(0, (uint)KnownClients.HashOf(recipient));

    private static uint RecipientBitOf(in Attempt attempt) =>
        attempt.Recipient is { } recipient ? UserSet.BitOf(KnownClients.HashOf(recipient)) : UserSet.Anybody;

    // A submitter is the same at any address. A sending server is its address, whatever senders it names. Anybody else is a name at
    // one address, for each kind of attempts, because some mail clients never end a session well.
    private static (ulong Client, ulong Address, uint User) KeysOf(in Attempt attempt, WatchedSubject listener)
    {
        var address = KnownClients.KeyOf(listener.Key, ClientNetwork.Of(attempt.Client)?.Prefix ?? 0);
        if (attempt.Kind == AttemptKind.IncomingMail || attempt.Name is not { } name)
        {
            return (address, address, RecipientBitOf(attempt));
        }

        var hash = KnownClients.HashOf(name);
        var client = KnownClients.KeyOf(attempt.IsProven ? ~listener.Key : address, ((ulong)attempt.Kind << 32) | (uint)hash);
        return (client, address, UserSet.BitOf(hash));
    }

    // Before a name, a failure stands for those who have used the address.
    private static UserSet UsersOf(in Attempt attempt, uint earlierUsers)
    {
        var unnamed = earlierUsers == 0 ? UserSet.Anybody : earlierUsers;
        var recipients = RecipientBitOf(attempt);
        if (attempt.Kind == AttemptKind.IncomingMail)
        {
            return new(UserSet.Anybody, attempt.Recipient is null ? unnamed : recipients);
        }

        return new(attempt.Name is { } name ? UserSet.BitOf(KnownClients.HashOf(name)) : unnamed, recipients);
    }

    // Many clients never say goodbye, so only one that has done so must go on doing it.
    private bool IsUsualEnd(bool hasGoodbye, ulong client, uint user)
    {
        var key = KnownClients.KeyOf(client, 0);
        if (!hasGoodbye)
        {
            return _known.UsersOf(key) == 0;
        }

        _known.Add(key, user);
        return true;
    }

    private WatchedSubject ListenerOf(in Attempt attempt) => _listeners.Of(attempt.Listener)!;

    private OutcomeWatch? StoreWatchOf(in Attempt attempt) =>
        string.IsNullOrEmpty(attempt.Store) ? null : _stores.Of(attempt.Store)?.Of(attempt.Kind);
}

/// <param name="Subject">A store's id, or a listener's name.</param>
public sealed record Symptom(string Subject, bool IsOfStore, AttemptKind Kind, FailingAttempts Failing);
