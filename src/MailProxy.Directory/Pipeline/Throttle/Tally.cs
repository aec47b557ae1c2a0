namespace MailProxy.Directory.Pipeline.Throttle;

/// <summary>A count of wrong passwords. The count falls at a constant rate, because old wrong passwords are forgotten. This type is not thread-safe.</summary>
internal struct Tally
{
    private double _count;
    private double _countedAt;

    /// <param name="now">The current time in seconds.</param>
    /// <param name="forgotten">The number of wrong passwords that are forgotten per second.</param>
    public readonly double At(double now, double forgotten) => Math.Max(0, _count - ((now - _countedAt) * forgotten));

    /// <param name="now">The current time in seconds.</param>
    /// <param name="forgotten">The number of wrong passwords that are forgotten per second.</param>
    /// <param name="more">The number to add. A negative number subtracts wrong passwords that were the real user's own mistakes.</param>
    /// <param name="most">The upper limit for the count. Without a limit, logins would stay delayed long after an attack.</param>
    public void Add(double now, double forgotten, double more, double most) => (_count, _countedAt) = (Math.Clamp(At(now, forgotten) + more, 0, most), now);
}
