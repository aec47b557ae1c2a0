using MailProxy.Testing;

namespace MailProxy.EndToEnd.Tests.Rig;

/// <summary>Finds a --port-base whose ports are all free, and reserves them until the tests end.</summary>
internal static class PortBase
{
    private static readonly int[] Offsets =
        [24, 25, 110, 143, 465, 587, 993, 995, 4190, 7080, 7081, 7082, 7083, 7084, 7500, 9110, 9124, 9141, 9142, 9143, 9180, 9193, 9195, 9210, 9224, 9241, 9242,
            9243, 9190, 9280, 9290, 9293, 9295, 9324, 9380, 9390, 9393, 9395];

    private static readonly int[] DovecotOffsets = [10, 24, 41, 42, 43, 80, 93, 95];

    /// <summary>Returns a port base that no other test uses.</summary>
    public static int Find() => Find(Offsets);

    /// <summary>Returns the first port for one Dovecot. With a whole cluster's ports for each, a run would use up the range.</summary>
    public static int FindForDovecot() => Find(DovecotOffsets);

    private static int Find(int[] offsets)
    {
        // Stay below 32768. The ports from 32768 up are used by outgoing connections, so a whole set of them is rarely free.
        var candidates = Enumerable.Range(2_000, 32_768 - offsets[^1] - 2_000).ToArray();

        // Late in a run few bases are left, so each is tried.
        Random.Shared.Shuffle(candidates);
        foreach (var candidate in candidates)
        {
            if (HeldPort.TryTake(offsets.Select(offset => candidate + offset)))
            {
                return candidate;
            }
        }

        throw new InvalidOperationException("No free range of ports was found.");
    }
}
