using System.Net;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Relaying;

/// <summary>Waits for servers that log nothing when they are ready.</summary>
internal static class Listener
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(120);

    /// <summary>Waits until the server accepts connections at this address.</summary>
    public static async Task AppearsAsync(EndPoint place, WatchedProcess server)
    {
        await Eventually.TrueAsync(() => Eventually.AcceptsAsync(place), () => $"Nobody listens at {place}:\n{server.Output}", within: Patience);
    }
}
