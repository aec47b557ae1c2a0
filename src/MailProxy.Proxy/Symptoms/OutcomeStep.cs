using System.Runtime.InteropServices;

namespace MailProxy.Proxy.Symptoms;

/// <summary>The outcomes of ten seconds.</summary>
internal sealed class OutcomeStep
{
    public const int Seconds = 10;

    private Dictionary<FailureClass, (int Count, UserSet Users)>? _failures;
    private int _allFailures;
    private int _failuresSinceSuccess;

    public DateTimeOffset End { get; set; }

    public int Successes { get; private set; }

    /// <summary>True if most failures have come after the last success.</summary>
    public bool EndsWithFailures => _failuresSinceSuccess > _allFailures / 2;

    public IEnumerable<FailureClass> Classes => _failures?.Keys ?? Enumerable.Empty<FailureClass>();

    public bool HasFailures => _failures is not null;

    public int CountOf(FailureClass failures) => _failures?.GetValueOrDefault(failures).Count ?? 0;

    public UserSet UsersOf(FailureClass failures) => _failures?.GetValueOrDefault(failures).Users ?? default;

    public void AddSuccesses(int count)
    {
        Successes += count;
        _failuresSinceSuccess = 0;
    }

    public void Add(FailureClass failures, UserSet users)
    {
        _allFailures++;
        _failuresSinceSuccess++;
        ref var sum = ref CollectionsMarshal.GetValueRefOrAddDefault(_failures ??= [], failures, out _);
        sum = (sum.Count + 1, sum.Users.With(users));
    }
}

/// <param name="IsKnown">True for the failures of clients that have succeeded before.</param>
internal readonly record struct FailureClass(OutcomeCode Code, bool IsKnown);
