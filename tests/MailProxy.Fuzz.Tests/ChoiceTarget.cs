namespace MailProxy.Fuzz.Tests;

/// <summary>A target with several checks. The input's first octet chooses the check that gets the rest.</summary>
internal abstract class ChoiceTarget<TCheck>(TCheck[] checks) : FuzzTarget
{
    public IReadOnlyList<TCheck> Checks => checks;

    public sealed override IEnumerable<byte[]> Seeds() =>
        checks.SelectMany((check, number) => SeedsOf(check).Select(seed => Encoding.Latin1.GetBytes((char)number + seed)));

    public sealed override void Run(byte[] input)
    {
        if (input.Length > 0)
        {
            Run(checks[input[0] % checks.Length], input[1..], Trial.RandomOf(input));
        }
    }

    protected abstract IEnumerable<string> SeedsOf(TCheck check);

    protected abstract void Run(TCheck check, byte[] octets, Random random);
}
