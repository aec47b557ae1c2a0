using System.Diagnostics.CodeAnalysis;

namespace MailProxy.Testing;

/// <summary>
/// A pause that is part of what a test does: the pace of a load, a slow peer, the length of a fault, or the time in which nothing may happen.
/// To wait for a result, use <see cref="Eventually"/>.
/// </summary>
public static class Pace
{
    [SuppressMessage("ApiDesign", "RS0030", Justification = "The only place where tests sleep.")]
    public static Task PauseAsync(int milliseconds, CancellationToken cancellationToken = default) => Task.Delay(Math.Max(milliseconds, 1), cancellationToken);
}
