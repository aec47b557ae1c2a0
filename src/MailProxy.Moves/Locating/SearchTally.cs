using MailProxy.Moves.Room;

namespace MailProxy.Moves.Locating;

/// <summary>Counts the verdicts of one search. Thread-safe.</summary>
internal sealed class SearchTally(TimeProvider time)
{
    private const int MostNames = 5;

    private readonly Lock _gate = new();
    private readonly long _began = time.GetTimestamp();
    private readonly long[] _verdicts = new long[Enum.GetValues<LocateVerdict>().Length];
    private readonly List<string> _names = [];

    // One reason for each store, because a store that cannot be asked gives it for each user.
    private readonly Dictionary<string, string> _doubts = [];
    private readonly Dictionary<string, MailCensus> _censuses = [];
    private long _pinned;
    private long _wrong;

    public SearchProgress Progress
    {
        get
        {
            lock (_gate)
            {
                return new(_verdicts.Sum(), _wrong, _pinned, time.GetElapsedTime(_began).TotalSeconds);
            }
        }
    }

    public void Add(UserLocation location)
    {
        lock (_gate)
        {
            _verdicts[(int)location.Verdict]++;
            _pinned += location.Pinned is null ? 0 : 1;
            _wrong += location.HasFault ? 1 : 0;
            if (location.HasFault && _names.Count < MostNames)
            {
                _names.Add(location.User);
            }

            foreach (var store in location.Stores.Where(store => store.Doubt is not null))
            {
                _doubts.TryAdd(store.Store, store.Doubt!);
            }

            // Mail that is elsewhere, or that cannot be counted, is not lost.
            var own = location.Stores.FirstOrDefault(store => store.Store == location.Route);
            if (location is { Route: { } route, HasFault: false, Verdict: not LocateVerdict.Moving } && own?.Doubt is null)
            {
                _censuses[route] = _censuses.GetValueOrDefault(route, MailCensus.Empty).With(own?.Live?.Messages ?? 0);
            }
        }
    }

    /// <summary>Counts the mail of each store. One that has not answered for all users keeps its earlier count.</summary>
    public Dictionary<string, MailCount> CountMail(IReadOnlyDictionary<string, MailCount> earlier)
    {
        var counts = earlier.Where(store => _doubts.ContainsKey(store.Key)).ToDictionary();
        foreach (var (store, census) in _censuses)
        {
            counts.TryAdd(store, MailCount.After(earlier.GetValueOrDefault(store), census, time.GetUtcNow()));
        }

        return counts;
    }

    /// <param name="gaps">A sentence for each reason why users may be missing.</param>
    public SearchEnd End(IEnumerable<string> gaps)
    {
        var progress = Progress;
        List<string> all = [.. gaps.Union(_doubts.Values)];
        var isRight = Count(LocateVerdict.Right) == progress.Users && all.Count == 0;
        return new(isRight, time.GetUtcNow(), progress.Seconds, progress.Users, _wrong, _pinned, [.. _names], all)
        {
            Right = Count(LocateVerdict.Right),
            Hidden = Count(LocateVerdict.Hidden),
            Split = Count(LocateVerdict.Split),
            Refused = Count(LocateVerdict.Refused),
            Moving = Count(LocateVerdict.Moving),
            Unknown = Count(LocateVerdict.Unknown),
        };
    }

    private long Count(LocateVerdict verdict) => _verdicts[(int)verdict];
}
