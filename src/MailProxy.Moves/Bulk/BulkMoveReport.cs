using MailProxy.Runtime;

namespace MailProxy.Moves.Bulk;

/// <summary>Prints the progress and the result of a command that moves many users.</summary>
internal sealed class BulkMoveReport(MoveOutput output, TimeProvider time) : CommandReport(output)
{
    private static readonly TimeSpan Tick = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private readonly HashSet<string> _failed = new(StringComparer.Ordinal);
    private long? _began;
    private Estimate _sum;
    private TimeSpan _longestHold;

    /// <summary>False while the command only lists users and plans, so that it can stop at once.</summary>
    public bool IsPlanned { get; set; }

    public Estimate Sum
    {
        get
        {
            lock (_gate)
            {
                return _sum with { Failed = _failed.Count, Elapsed = _began is { } began ? time.GetElapsedTime(began) : TimeSpan.Zero };
            }
        }
    }

    /// <summary>Adds users and the size of their mail to the total that is to be moved.</summary>
    public void Expect(int users, long octets)
    {
        lock (_gate)
        {
            _sum = _sum with { Users = _sum.Users + users, Octets = _sum.Octets + octets };
        }
    }

    public void Moved(Relocation move, TimeSpan held)
    {
        lock (_gate)
        {
            _failed.Remove(move.User);
            _sum = _sum with { Done = _sum.Done + 1, OctetsDone = _sum.OctetsDone + move.Octets };
            _longestHold = held > _longestHold ? held : _longestHold;
        }
    }

    public void Failed(Relocation move, string reason)
    {
        lock (_gate)
        {
            _failed.Add(move.User);
        }

        Tell($"           {move.User} was not moved: {reason}", new BulkMoveFailure(move.User, move.From, move.To, reason));
    }

    /// <summary>Prints a progress line every few seconds, and a last one when <paramref name="stop"/> is cancelled.</summary>
    public async Task ReportProgressAsync(CancellationToken stop)
    {
        _began ??= time.GetTimestamp();
        try
        {
            while (true)
            {
                await Task.Delay(Tick, time, stop);
                Progress();
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            Progress();
        }
    }

    public void End(bool isDone, IReadOnlyCollection<(string User, string Reason)> failed, IReadOnlyCollection<string> remarks)
    {
        var sum = Sum;
        var size = sum.OctetsDone == 0 ? "" : $", {Amount.Size(sum.OctetsDone)}";
        var total = string.Create(
            CultureInfo.InvariantCulture,
            $"{Amount.Of(sum.Done, "user")}{size} moved in {Span(sum.Elapsed)}; no login waited longer than {_longestHold.TotalSeconds:0.0} s.");
        Tell(
            string.Join('\n', [total, .. failed.Select(one => $"  not moved: {one.User}: {one.Reason}"), .. remarks]),
            new BulkMoveEnd(
                isDone, sum.Done, sum.OctetsDone, Math.Round(sum.Elapsed.TotalSeconds, 1), Math.Round(_longestHold.TotalSeconds, 3),
                [.. failed.Select(one => new UnmovedUser(one.User, one.Reason))], remarks));
    }

    public static string Span(TimeSpan span) => span < TimeSpan.FromMinutes(1)
        ? string.Create(CultureInfo.InvariantCulture, $"{span.TotalSeconds:0.0} s")
        : span.ToString(span < TimeSpan.FromDays(1) ? @"h\:mm\:ss" : @"d\.hh\:mm\:ss", CultureInfo.InvariantCulture);

    private void Progress()
    {
        var sum = Sum;
        var left = sum.Remaining;
        var end = sum.Left == 0 ? "no users are left" : left is { } rest
            ? $"about {Span(rest)} left, until {(time.GetLocalNow() + rest).ToString("HH:mm", CultureInfo.InvariantCulture)}" : "no estimate yet";

        // The sizes are unknown if a command copies the mail.
        var size = sum.Octets == 0 ? "" : $"{Amount.Size(sum.OctetsDone)} of {Amount.Size(sum.Octets)}; ";
        Tell(
            string.Create(
                CultureInfo.InvariantCulture,
                $"{sum.Elapsed.TotalSeconds,7:0.0} s  {sum.Done} of {sum.Users} users, {sum.Left} left, {sum.Failed} failed; {size}{sum.PerMinute:0} users/min; {end}"),
            new BulkMoveProgress(
                sum.Done, sum.Left, sum.Failed, sum.OctetsDone, sum.Octets, Math.Round(sum.PerMinute, 1), Math.Round(sum.Elapsed.TotalSeconds, 1),
                left is { } seconds ? Math.Round(seconds.TotalSeconds) : null));
    }
}
