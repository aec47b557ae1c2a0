using System.Runtime.InteropServices;
using SharpFuzz.Common;

namespace MailProxy.Fuzz.Tests;

/// <summary>Hides work from the fuzzer, which would otherwise take it for an effect of the input.</summary>
internal static unsafe class Coverage
{
    // A map of AFL's size, which nobody reads.
    private static readonly byte* Unread = (byte*)NativeMemory.AllocZeroed(1 << 16);

    public static T Without<T>(Func<T> work)
    {
        var map = Trace.SharedMem;
        Trace.SharedMem = Unread;
        try
        {
            return work();
        }
        finally
        {
            Trace.SharedMem = map;
            Trace.PrevLocation = 0;
        }
    }

    public static void Without(Action work) => Without(() =>
    {
        work();
        return true;
    });
}
