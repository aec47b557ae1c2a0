using System.Numerics;

namespace MailProxy.Proxy.Symptoms;

/// <summary>
/// Finds that clients who have succeeded before now fail in numbers. It counts in attempts, not in time, so it also works at night,
/// and when most clients are still served. Not thread-safe.
/// </summary>
/// <param name="areUnauthenticated">True if anybody can cause the failures, so that they count only while the successes have stopped.</param>
internal sealed class FailingClients(bool areUnauthenticated)
{
    private const int MostClients = 1_000;

    // So a client that keeps trying weighs no more than three.
    private const int MostFailuresOfOne = 3;
    private const int FirstSuccesses = 40;
    private const int ManyAccounts = 5;
    private const double LeastSurprise = 16;

    // After so many, a client that has stopped trying belongs to no fault.
    private const int ManySuccesses = 100;

    // The usual share of failures is that of about so many attempts.
    private const int UsualAttempts = 20_000;

    // Over a longer time, clients with reasons of their own add up.
    private static readonly TimeSpan ShortWhile = TimeSpan.FromMinutes(15);
    private static readonly TimeSpan Memory = TimeSpan.FromDays(1);

    // A mail client opens several connections at once.
    private static readonly TimeSpan SameAttempt = TimeSpan.FromSeconds(5);

    private readonly Dictionary<ulong, Client> _failing = [];
    private long _successes;
    private long _steps;
    private double _usualFailures;
    private double _usualAttempts;

    /// <summary>False during a fault, so that it does not become the usual.</summary>
    public bool IsLearning { get; set; } = true;

    public int Count => _failing.Count;

    // The upper end of what the attempts so far allow. A client's first success says little, because it could not have failed as a known one.
    private double UsualShare =>
        (_usualFailures + (2 * Math.Sqrt(_usualFailures)) + 1) / (Math.Max(_usualAttempts, Math.Min(_successes, FirstSuccesses)) + 1);

    public void Succeeded(ulong client, ulong address, bool isKnown)
    {
        _successes++;
        if (_failing.Count > 0)
        {
            _failing.Remove(client);
            _failing.Remove(address);
        }

        if (isKnown)
        {
            Learn(failures: 0);
        }
    }

    public void Failed(FailedClient failed, OutcomeCode code, DateTimeOffset now)
    {
        var (key, address, users) = failed;
        if (!_failing.TryGetValue(key, out var client) || now - client.Last > ShortWhile)
        {
            MakeRoom();
            _failing[key] = client = new(now, _successes, UsualShare, UserSet.BitOf((int)address));
        }

        if (client.Failures < MostFailuresOfOne && (client.Failures == 0 || now - client.Counted >= SameAttempt))
        {
            client.Failures++;
            client.Counted = now;
            Learn(failures: 1);
        }

        client.Last = now;
        client.Users = client.Users.With(users);
        client.IsRefusedAccount = code.Part == FaultyPart.Account;
    }

    public void EndStep() => _steps++;

    public void Clear() => _failing.Clear();

    /// <summary>Goes back through the clients that still fail, and compares them with the successes since each began to.</summary>
    public Suspicion? Find(DateTimeOffset now, WatchOptions options)
    {
        ForgetOld(now);
        var (clients, failures, refusedAccounts, addresses, users) = (0, 0, 0, 0U, default(UserSet));
        foreach (var client in _failing.Values.OrderByDescending(client => (client.SuccessesBefore, client.Since)))
        {
            clients++;
            failures += client.Failures;
            refusedAccounts += client.IsRefusedAccount ? 1 : 0;
            addresses |= client.AddressBit;
            users = users.With(client.Users);
            var successes = _successes - client.SuccessesBefore;
            var steps = 1 + (int)((now - client.Since).TotalSeconds / OutcomeStep.Seconds);
            var haveSuccessesStopped = successes == 0 && steps * _successes >= options.LeastFaults * _steps;
            if (areUnauthenticated && !haveSuccessesStopped)
            {
                continue;
            }

            // A few users may well change their passwords at the same time, and brute force may come through webmail.
            var areAccounts = 2 * refusedAccounts > clients;
            var areManyAccounts = BitOperations.PopCount(users.Actors) >= ManyAccounts && BitOperations.PopCount(addresses) > 2;
            var needsLargeShare = now - client.Since > ShortWhile || (areAccounts && !areManyAccounts);
            var leastPercent = needsLargeShare ? options.RefusedUsersPercent : options.FaultPercent;

            var attempts = failures + successes;
            var expected = client.UsualShareBefore * attempts;
            var share = (failures - expected) / attempts;
            var areMany = clients >= options.LeastFaults && users.AreSeveral && 100 * share >= leastPercent;

            // Single failures among many successes are common, so they must be far clearer.
            var areRepeated = failures >= 2 * clients || failures >= successes;
            if (areMany && Chance.SurpriseOf(failures, expected) >= (areRepeated ? LeastSurprise : 2 * LeastSurprise))
            {
                return new(steps, share, []);
            }
        }

        return null;
    }

    private void Learn(int failures)
    {
        if (!IsLearning)
        {
            return;
        }

        _usualFailures += failures;
        _usualAttempts++;
        if (_usualAttempts > UsualAttempts)
        {
            _usualFailures /= 2;
            _usualAttempts /= 2;
        }
    }

    private void ForgetOld(DateTimeOffset now)
    {
        foreach (var (key, client) in _failing)
        {
            var silence = now - client.Last;
            if (silence > Memory || (silence > ShortWhile && _successes - client.SuccessesBefore > ManySuccesses))
            {
                _failing.Remove(key);
            }
        }
    }

    private void MakeRoom()
    {
        if (_failing.Count < MostClients)
        {
            return;
        }

        foreach (var (key, _) in _failing.OrderBy(client => client.Value.Last).Take(MostClients / 2).ToList())
        {
            _failing.Remove(key);
        }
    }

    private sealed record Client(DateTimeOffset Since, long SuccessesBefore, double UsualShareBefore, uint AddressBit)
    {
        public int Failures { get; set; }

        public DateTimeOffset Counted { get; set; }

        public DateTimeOffset Last { get; set; }

        public UserSet Users { get; set; }

        public bool IsRefusedAccount { get; set; }
    }
}

/// <param name="Key">By which its next success is recognised.</param>
/// <param name="Address">The key of its address.</param>
internal readonly record struct FailedClient(ulong Key, ulong Address, UserSet Users);
