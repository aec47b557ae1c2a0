using System.Runtime.CompilerServices;

namespace MailProxy.Proxy.Sessions;

/// <summary>
/// The time that a session spent in each <see cref="SessionPhase"/>, in microseconds. At most 71 minutes can be stored for a phase. An inline array saves
/// memory, because it needs no separate heap object.
/// </summary>
[InlineArray(Count)]
internal struct PhaseTimes
{
    /// <summary>The number of values in <see cref="SessionPhase"/>. A test checks it.</summary>
    public const int Count = 10;

    private uint _first;
}
