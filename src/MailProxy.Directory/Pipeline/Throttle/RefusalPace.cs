namespace MailProxy.Directory.Pipeline.Throttle;

/// <summary>
/// Limits log lines about refused logins and recipients to 20 a minute for each client address. Refusals above the limit are only counted. At the end of the
/// minute, one line gives the number of refusals that were not logged. This class is thread-safe.
/// </summary>
public sealed class RefusalPace(ILogger logger, TimeProvider time)
{
    private const int LinesAMinute = 20;

    // The maximum number of addresses that are counted separately. All further addresses share one counter. Each counter takes about 100 octets of memory.
    private const int MostAddresses = 10_000;

    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Sweep = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private readonly Dictionary<ClientPrefix, (long Since, int Count)> _minutes = [];
    private long _sweptAt = time.GetTimestamp();

    /// <summary>Counts a refusal. Returns true if the refusal should be logged.</summary>
    public bool Takes(IPEndPoint? client)
    {
        var address = ClientPrefix.Of(client).GetValueOrDefault();
        lock (_gate)
        {
            var now = time.GetTimestamp();
            if (!_minutes.ContainsKey(address) && !HasRoom(now))
            {
                address = default;
            }

            var (since, count) = _minutes.GetValueOrDefault(address, (now, 0));
            if (count <= LinesAMinute && time.GetElapsedTime(since, now) >= Minute)
            {
                (since, count) = (now, 0);
            }

            _minutes[address] = (since, ++count);
            if (count == LinesAMinute + 1)
            {
                TellAfter(address, Minute - time.GetElapsedTime(since, now));
            }

            return count <= LinesAMinute;
        }
    }

    private bool HasRoom(long now)
    {
        if (_minutes.Count < MostAddresses)
        {
            return true;
        }

        if (time.GetElapsedTime(_sweptAt, now) >= Sweep)
        {
            _sweptAt = now;
            foreach (var (address, minute) in _minutes)
            {
                if (minute.Count <= LinesAMinute && time.GetElapsedTime(minute.Since, now) >= Minute)
                {
                    _minutes.Remove(address);
                }
            }
        }

        return _minutes.Count < MostAddresses;
    }

    private void TellAfter(ClientPrefix address, TimeSpan rest)
    {
        ITimer? timer = null;
        timer = time.CreateTimer(
            _ =>
            {
                timer?.Dispose();
                Tell(address);
            },
            null,
            rest,
            Timeout.InfiniteTimeSpan);
    }

    private void Tell(ClientPrefix address)
    {
        int count;
        lock (_gate)
        {
            _minutes.Remove(address, out var minute);
            count = minute.Count - LinesAMinute;
        }

        ThrottleLog.Refused(logger, count, address == default ? "other addresses" : address.ToString());
    }
}
