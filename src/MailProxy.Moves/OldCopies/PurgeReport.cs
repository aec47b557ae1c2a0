using MailProxy.Runtime;

namespace MailProxy.Moves.OldCopies;

/// <summary>Prints and adds up what a purge does. Several users may report at the same time.</summary>
internal sealed class PurgeReport(MoveOutput output, bool isDryRun, TimeProvider time) : CommandReport(output)
{
    private const int MostNamed = 100;

    private static readonly TimeSpan Tick = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private PurgeEnd _sum = new(Done: true, isDryRun);
    private int _users;
    private int _looked;
    private long _toldAt;

    public bool HasFailures => !_sum.Done;

    public static string Describe(PurgeResult result, bool isDryRun)
    {
        var were = isDryRun ? "would be" : "were";
        List<string> parts = [$"{result.Messages} messages ({Amount.Size(result.Octets)}) {were} deleted"];
        if (result.Brought > 0)
        {
            parts.Add($"{result.Brought} late messages {were} brought over first");
        }

        if (result.SetAside > 0)
        {
            parts.Add($"{result.SetAside} messages and scripts {were} set aside first");
        }

        return string.Join("; ", parts.Concat(result.Left.Select(left => left.TrimEnd('.'))));
    }

    public void Expect(int users)
    {
        _users = users;
        TellProgress();
    }

    public void Looked()
    {
        lock (_gate)
        {
            _looked++;
            if (time.GetElapsedTime(_toldAt) >= Tick)
            {
                TellProgress();
            }
        }
    }

    public void Kept(OldCopyFacts facts)
    {
        lock (_gate)
        {
            _sum = facts.Since is null ? _sum with { OfUnknownAge = _sum.OfUnknownAge + 1 } : _sum with { TooYoung = _sum.TooYoung + 1 };
        }
    }

    public void Purged(string user, string store, PurgeResult result)
    {
        lock (_gate)
        {
            _sum = _sum with
            {
                Copies = _sum.Copies + 1,
                Messages = _sum.Messages + result.Messages,
                Octets = _sum.Octets + result.Octets,
                Brought = _sum.Brought + result.Brought,
                SetAside = _sum.SetAside + result.SetAside,
                Left = [.. _sum.Left.Concat(result.Left.Select(left => $"{user} at {store}: {left}")).Take(MostNamed)],
            };
        }

        Tell(
            $"{user} at {store}: {Describe(result, isDryRun)}.",
            new PurgedCopy(user, store, result.Messages, result.Octets, result.Brought, result.SetAside, result.Left));
    }

    public void Failed(PurgeFailure failure)
    {
        lock (_gate)
        {
            _sum = _sum with { Done = false, Failures = _sum.Failures + 1, Failed = [.. _sum.Failed.Append(failure).Take(MostNamed)] };
        }

        // The reasons of the first failures are in the last report, which a job's record keeps.
        Tell(_sum.Failures > MostNamed ? TextOf(failure) : $"{PrintableText.Of(failure.Failed)} at {failure.Store}: failed, see below.", failure);
    }

    /// <returns>True if all that was asked for is done.</returns>
    public bool End(IReadOnlyList<string> remarks)
    {
        List<string> lines = [Total()];
        if (_sum.TooYoung > 0)
        {
            lines.Add($"{_sum.TooYoung} old copies stay, because they are younger than --older-than.");
        }

        if (_sum.OfUnknownAge > 0)
        {
            lines.Add($"{_sum.OfUnknownAge} old copies stay, because their age is not known. Purge them with 'mailproxy user purge USER', or all copies with --older-than 0d.");
        }

        Tell(string.Join('\n', [.. lines, .. _sum.Failed.Select(TextOf), .. remarks]), _sum with { Remarks = remarks });
        return _sum.Done;
    }

    private static string TextOf(PurgeFailure failure) =>
        $"  not purged: {PrintableText.Of(failure.Failed)} at {failure.Store}: {PrintableText.Of(failure.Reason, int.MaxValue)}";

    private string Total()
    {
        if (_sum is { Copies: 0, Failures: 0 })
        {
            return "There is nothing to purge.";
        }

        return $"{_sum.Copies} old copies {(isDryRun ? "would be" : "were")} purged: {_sum.Messages} messages, "
            + $"{Amount.Size(_sum.Octets)}, {_sum.SetAside} set aside{(HasFailures ? $"; {_sum.Failures} failed" : "")}.";
    }

    private void TellProgress()
    {
        _toldAt = time.GetTimestamp();
        Tell($"Looked at {_looked} of {_users} users.", new PurgeProgress(_looked, _users, _sum.Copies, _sum.Octets));
    }
}
