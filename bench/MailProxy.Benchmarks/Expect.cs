using MailProxy.Protocols;

namespace MailProxy.Benchmarks;

/// <summary>Checks that a parser accepted its input. Otherwise the benchmark would measure nothing.</summary>
internal static class Expect
{
    public static void Done(ReadStatus status) => That(status == ReadStatus.Done);

    public static void That(bool isSo)
    {
        if (!isSo)
        {
            throw new InvalidOperationException("The input was not read as it should be.");
        }
    }
}
