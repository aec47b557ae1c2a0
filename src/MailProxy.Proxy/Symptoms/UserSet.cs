using System.Numerics;

namespace MailProxy.Proxy.Symptoms;

/// <summary>Tells one user's trouble from that of several. Each name sets one of 32 bits, and a name that is not known sets all.</summary>
/// <param name="Actors">The users who have logged in, or tried to.</param>
internal readonly record struct UserSet(uint Actors, uint Recipients)
{
    public const uint Anybody = uint.MaxValue;

    private const int Several = 3;

    public bool AreSeveral => BitOperations.PopCount(Actors) >= Several && BitOperations.PopCount(Recipients) >= Several;

    public static uint BitOf(int nameHash) => 1U << (nameHash & 31);

    public UserSet With(UserSet other) => new(Actors | other.Actors, Recipients | other.Recipients);
}
