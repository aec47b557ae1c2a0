using System.Diagnostics.CodeAnalysis;

namespace MailProxy.Testing;

/// <summary>
/// The trait that says which command runs a test: <c>[Trait(Tier.Name, Tier.Servers)]</c> on a class or a method, or
/// <c>Traits = [Tier.Name, Tier.Servers]</c> on a row. A test without it is in the quick run, <c>tests/run</c>.
/// </summary>
public static class Tier
{
    public const string Name = "Tier";

    /// <summary>In <c>tests/run --servers</c>, because it needs a foreign program, root or the package.</summary>
    public const string Servers = "servers";

    /// <summary>In <c>tests/run --servers</c>, because it takes too long for the quick run.</summary>
    public const string Slow = "slow";

    /// <summary>
    /// In <c>tests/run --long</c>, also if its class is in <c>--servers</c>: it searches for faults, waits for a timeout of the product,
    /// or repeats a walk with other servers.
    /// </summary>
    [SuppressMessage("Naming", "CA1720", Justification = "It is the name of the option.")]
    public const string Long = "long";

    /// <summary>
    /// In <c>tests/run --long</c>, with no other test beside it, whatever its class has: it measures, or races a fixed timeout of the product.
    /// </summary>
    public const string Alone = "alone";

    /// <summary>In the quick run although it takes long: one of the few walks through processes of our own.</summary>
    public const string Walk = "walk";

    public static bool IsQuickRun { get; } = Environment.GetEnvironmentVariable("TESTS_TIER") == "quick";
}
