using System.Diagnostics;

namespace MailProxy.EndToEnd.Tests.Moves.Chaos;

/// <summary>The monotonic clock in seconds, which all processes of this machine share. The stores use it when they log which user they serve.</summary>
internal static class ChaosClock
{
    private static readonly double Began = ((DateTimeOffset.UtcNow - DateTimeOffset.UnixEpoch).TotalSeconds) - Now;

    public static double Now => Stopwatch.GetTimestamp() / (double)Stopwatch.Frequency;

    /// <summary>Converts a Unix time from another program's log. The system clock must not be set while a test runs.</summary>
    public static double OfUnixTime(double seconds) => seconds - Began;
}
