using System.Numerics;

namespace MailProxy.Fuzz.Tests;

/// <summary>Runs one input and judges its cost. The whole process is measured, so only one trial may run at a time.</summary>
internal static class Trial
{
    // A cost that grows with the square of the size does not show in the short inputs that a fuzzer makes. So some inputs also run with a piece repeated.
    private const int StretchedOneIn = 128;

    // Less than the longest IMAP line and the largest Sieve script.
    private const int StretchedOctets = 48 * 1024;

    private static readonly TimeSpan MostCpuTime = TimeSpan.FromSeconds(2);

    /// <summary>Throws if the input is a finding.</summary>
    public static void Run(FuzzTarget target, byte[] input)
    {
        Judge(target, input, "the input");
        var random = RandomOf(input);
        if (input.Length is < 2 or > StretchedOctets / 4 || random.Next(StretchedOneIn) != 0)
        {
            return;
        }

        // The first octet stays, because it may choose the parser.
        var start = random.Next(1, input.Length);
        var piece = input[start..random.Next(start + 1, 1 + Math.Min(input.Length, start + (2 << random.Next(8))))];
        if (target.RepeatsLines || !piece.Contains((byte)'\n'))
        {
            var times = StretchedOctets / piece.Length;
            byte[] stretched = [.. input[..start], .. Enumerable.Repeat(piece, times).SelectMany(octets => octets), .. input[(start + piece.Length)..]];
            Coverage.Without(() => Judge(target, stretched, $"the input with its {piece.Length} octets at offset {start} repeated {times} times"));
        }
    }

    /// <summary>Returns random numbers that depend only on the input, so that a replay does the same.</summary>
    public static Random RandomOf(byte[] input) => new((int)(input.Aggregate(1u, BitOperations.Crc32C) >> 1));

    private static void Judge(FuzzTarget target, byte[] input, string what)
    {
        // The first run may have paid for compilation, or have filled a cache.
        if (Excess(target, input, what) is not null && Coverage.Without(() => Excess(target, input, what)) is { } excess)
        {
            throw new FindingException($"Running {what} {excess}.");
        }
    }

    private static string? Excess(FuzzTarget target, byte[] input, string what)
    {
        Coverage.Without(target.Reset);
        var (octets, time) = (GC.GetTotalAllocatedBytes(), Environment.CpuUsage.TotalTime);
        try
        {
            target.Run(input);
        }
        catch (Exception error)
        {
            throw new FindingException($"Running {what} failed.", error);
        }

        (octets, time) = (GC.GetTotalAllocatedBytes() - octets, Environment.CpuUsage.TotalTime - time);
        var most = target.Allowance.Fixed + (target.Allowance.PerOctet * input.Length);
        return octets > most ? $"allocated {octets:n0} octets, but {most:n0} are allowed"
            : time > MostCpuTime ? $"took {time.TotalSeconds:f1} s of CPU time" : null;
    }
}

internal sealed class FindingException(string message, Exception? cause = null) : Exception(message, cause);
