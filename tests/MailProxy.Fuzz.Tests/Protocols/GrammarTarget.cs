using System.Reflection;
using System.Text.RegularExpressions;
using MailProxy.Protocols.Tests.Fuzz;
using MailProxy.Testing.Fuzzing;

namespace MailProxy.Fuzz.Tests.Protocols;

/// <summary>Several parsers of MailProxy.Protocols. Their seeded tests are in MailProxy.Protocols.Tests.</summary>
/// <param name="folders">The parsers' folders, for the dictionary.</param>
internal sealed class GrammarTarget(string[] folders, GrammarCheck[] checks) : ChoiceTarget<GrammarCheck>(checks)
{
    public delegate ReadStatus Reader(in ReadOnlySequence<byte> buffer, out object? result, out SequencePosition end);

    public override string[] Traced => ["Protocols"];

    public override (long Fixed, long PerOctet) Allowance => (4 << 20, 500);

    /// <summary>Returns the checks of a class of seeded fuzz tests, which compare parsers with oracles.</summary>
    public static IEnumerable<GrammarCheck> Oracles<TTests>()
        where TTests : new()
    {
        // The oracles use more patterns than the cache has room for.
        Regex.CacheSize = 200;
        return
            from method in typeof(TTests).GetMethods().Where(method => method.IsDefined(typeof(FactAttribute))).OrderBy(method => method.MetadataToken)
            from arguments in method.GetCustomAttributes<InlineDataAttribute>().Select(row => row.Data).DefaultIfEmpty([])
            from found in Fuzzer.Collect(() => method.Invoke(new TTests(), arguments))
            select new GrammarCheck(() => found.Fuzzer.Seeds, (octets, random) => found.Check(octets[..Math.Min(octets.Length, Fuzzer.LengthLimit)], random))
            {
                Words = found.Fuzzer.Words,
            };
    }

    /// <summary>Checks that a reader's answer does not depend on how the octets arrive. The results are compared with Equals.</summary>
    public static void ReadInPieces(byte[] octets, Random random, Reader read)
    {
        var whole = Answer(new(octets));
        Assert.Equal(whole, Answer(RandomCuts.Sequence(octets, random)));
        if (whole.Status == ReadStatus.Done)
        {
            Assert.Equal(whole, Answer(new(octets, 0, whole.Length)));
            Assert.Equal(ReadStatus.NeedMore, Answer(new(octets, 0, random.Next(whole.Length))).Status);
        }

        (ReadStatus Status, object? Result, int Length) Answer(ReadOnlySequence<byte> buffer) =>
            (read(buffer, out var result, out var end), result, (int)buffer.Slice(buffer.Start, end).Length);
    }

    /// <summary>Makes a reader's result an object, for <see cref="ReadInPieces"/>.</summary>
    public static ReadStatus With(ReadStatus status, object? value, out object? result)
    {
        result = value;
        return status;
    }

    public override IEnumerable<string> Words() =>
        folders.SelectMany(folder => SourceStrings.WordsIn($"src/MailProxy.Protocols/{folder}/*")).Concat(Checks.SelectMany(check => check.Words));

    protected override IEnumerable<string> SeedsOf(GrammarCheck check) => check.Seeds();

    protected override void Run(GrammarCheck check, byte[] octets, Random random) => check.Run(octets, random);
}

internal sealed record GrammarCheck(Func<IEnumerable<string>> Seeds, Action<byte[], Random> Run)
{
    /// <param name="tests">The files of MailProxy.Protocols.Tests whose strings are the seeds.</param>
    public GrammarCheck(string tests, Action<byte[], Random> run)
        : this(() => SourceStrings.In($"tests/MailProxy.Protocols.Tests/{tests}"), run)
    {
    }

    public IReadOnlyList<string> Words { get; init; } = [];
}
