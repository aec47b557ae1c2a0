namespace MailProxy.Proxy.Traffic;

/// <summary>Counts the recipients in other domains to whom each user has sent, or tried to send, in the last hour. Thread-safe.</summary>
public sealed class SenderTally(TimeProvider time)
{
    private const int Steps = 12;
    private const int StepSeconds = 300;

    // A user takes about 200 bytes. When the table is full, those who sent least are forgotten.
    private const int MostUsers = 50_000;

    private readonly Lock _gate = new();
    private readonly Dictionary<string, Counts> _users = new(StringComparer.Ordinal);

    /// <summary>Returns those who sent most.</summary>
    public IReadOnlyList<BusySender> Top(int count)
    {
        lock (_gate)
        {
            Forget(least: 1);
            return
            [
                .. _users.Select(user => new BusySender(user.Key, user.Value.Sum, user.Value.Since, user.Value.Last, user.Value.Client?.ToString()))
                    .OrderByDescending(sender => sender.Recipients).Take(count),
            ];
        }
    }

    internal void Add(string user, IPAddress? client)
    {
        var now = time.GetUtcNow();
        lock (_gate)
        {
            if (!_users.TryGetValue(user, out var counts))
            {
                if (_users.Count >= MostUsers)
                {
                    Forget(_users.Values.Select(other => other.Sum).Order().ElementAt(MostUsers / 10) + 1);
                }

                _users[user] = counts = new() { Step = StepOf(now) };
            }

            counts.MoveTo(StepOf(now));
            counts.ByStep[counts.Step % Steps]++;
            (counts.Since, counts.Last, counts.Client) = (counts.Sum == 1 ? now : counts.Since, now, client);
        }
    }

    private static long StepOf(DateTimeOffset at) => at.ToUnixTimeSeconds() / StepSeconds;

    private void Forget(int least)
    {
        var step = StepOf(time.GetUtcNow());
        foreach (var (user, counts) in _users)
        {
            counts.MoveTo(step);
            if (counts.Sum < least)
            {
                _users.Remove(user);
            }
        }
    }

    private sealed class Counts
    {
        public int[] ByStep { get; } = new int[Steps];

        public long Step { get; set; }

        public DateTimeOffset Since { get; set; }

        public DateTimeOffset Last { get; set; }

        public IPAddress? Client { get; set; }

        public int Sum => ByStep.Sum();

        public void MoveTo(long step)
        {
            for (Step = Math.Max(Step, step - Steps); Step < step;)
            {
                ByStep[++Step % Steps] = 0;
            }
        }
    }
}

/// <param name="Recipients">In other domains, in the last hour, also those who were refused.</param>
/// <param name="Since">The first of them after a pause of an hour.</param>
/// <param name="Client">The address from which the user sent last.</param>
public sealed record BusySender(string User, int Recipients, DateTimeOffset Since, DateTimeOffset Last, string? Client);
