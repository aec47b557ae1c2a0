using System.Collections.Concurrent;

namespace MailProxy.WebConsole.Api;

/// <summary>Caches answers for a second, so that many open pages cause no more load on the proxies than one page does.</summary>
public sealed class SharedAnswers(TimeProvider time)
{
    private static readonly TimeSpan Keep = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<(Request, AdminRole), (long At, Lazy<Task<Answer>> Answer)> _answers = new();

    /// <param name="role">An answer may have more for an operator than for a reader.</param>
    public Task<Answer> GetAsync(Request request, AdminRole role, Func<Task<Answer>> send)
    {
        var now = time.GetTimestamp();
        foreach (var old in _answers.Where(entry => IsOld(entry.Value, now)).ToList())
        {
            _answers.TryRemove(old);
        }

        return _answers.GetOrAdd((request, role), _ => (now, new Lazy<Task<Answer>>(send))).Answer.Value;
    }

    public void Forget() => _answers.Clear();

    // An entry does not expire while its request is still running, so a slow request is not sent twice.
    private bool IsOld((long At, Lazy<Task<Answer>> Answer) entry, long now) =>
        time.GetElapsedTime(entry.At, now) >= Keep && (!entry.Answer.IsValueCreated || entry.Answer.Value.IsCompleted);
}
