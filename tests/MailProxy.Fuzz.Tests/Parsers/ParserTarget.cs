namespace MailProxy.Fuzz.Tests.Parsers;

/// <summary>Related parsers, each with its properties. <see cref="FuzzTargetTests"/> runs each check on seeded mutations.</summary>
/// <param name="sources">The parsers' files below <c>src/MailProxy.</c>, such as <c>Proxy/Imap/*</c>. Their strings are the words.</param>
internal sealed class ParserTarget(string[] traced, string[] sources, ParserCheck[] checks) : ChoiceTarget<ParserCheck>(checks)
{
    public override string[] Traced => traced;

    public override (long Fixed, long PerOctet) Allowance => (16 << 20, 2_000);

    /// <summary>Words that the sources do not have.</summary>
    public string[] MoreWords { get; init; } = [];

    public override IEnumerable<string> Words() =>
        sources.SelectMany(source => SourceStrings.WordsIn($"src/MailProxy.{source}")).Concat(MoreWords);

    protected override IEnumerable<string> SeedsOf(ParserCheck check) => check.Seeds.Concat(check.Seeds.SelectMany(OddJson.VariantsOf));

    protected override void Run(ParserCheck check, byte[] octets, Random random) => check.Run(octets, random);
}

/// <param name="Run">Throws if a property does not hold. Returns true if the parser has accepted the input.</param>
/// <param name="Seeds">Inputs that the parser accepts, in Latin-1.</param>
internal sealed record ParserCheck(string Name, Func<byte[], Random, bool> Run, params string[] Seeds);
