using MailProxy.Testing;

namespace MailProxy.EndToEnd.Tests.Rig;

/// <summary>Finds a --port-base whose ports are all free, and reserves them until the tests end.</summary>
internal static class PortBase
{
    private static readonly int[] Offsets =
        [24, 25, 110, 143, 465, 587, 993, 995, 4190, 7080, 7081, 7082, 7083, 7084, 7500, 9110, 9124, 9141, 9142, 9143, 9180, 9193, 9195, 9210, 9224, 9241, 9242,
            9243, 9190, 9280, 9290, 9293, 9295, 9324, 9380, 9390, 9393, 9395];

    /// <summary>Returns a port base that no other test uses.</summary>
    public static int Find()
    {
        for (var attempt = 0; attempt < 1_000; attempt++)
        {
            // Stay below 32768. The ports from 32768 up are used by outgoing connections, so a whole set of them is rarely free.
            var candidate = Random.Shared.Next(2_000, 32_768 - Offsets[^1]);
            if (HeldPort.TryTake(Offsets.Select(offset => candidate + offset)))
            {
                return candidate;
            }
        }

        throw new InvalidOperationException("No free range of ports was found.");
    }
}
