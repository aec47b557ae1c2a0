using System.Runtime.CompilerServices;
using MailProxy.Proxy.Attempts;
using MailProxy.Proxy.Symptoms;

namespace MailProxy.Operations.Tests;

/// <summary>Hands attempts to a watch as a proxy does: by way of a memory of successes, of which each watch has its own.</summary>
internal static class RecordedAttempts
{
    private static readonly ConditionalWeakTable<SymptomWatch, SuccessMemory> Memories = [];

    public static void Succeeded(this SymptomWatch watch, Attempt attempt)
    {
        Memories.GetValue(watch, _ => new(seed: 1, memory: 256_000_000)).Note(ref attempt);
        watch.Add(attempt);
    }

    public static void Failed(this SymptomWatch watch, in Attempt attempt, OutcomeCode code, string detail) =>
        watch.Succeeded(attempt.Failed(code, detail));
}
