using System.Reflection;
using MailProxy.Testing.Fuzzing;

namespace MailProxy.Fuzz.Tests;

/// <summary>Keeps the targets of <c>tests/chaos/fuzz</c> usable. All tests are in one class, so that they do not run in parallel.</summary>
public sealed class FuzzTargetTests
{
    public static TheoryData<string> Names => [.. FuzzTarget.All.Keys];

    public static TheoryData<string, string> ParserChecks =>
        [.. FuzzTarget.OfParsers.SelectMany(target => target.Value().Checks.Select(check => (target.Key, check.Name)))];

    [Theory]
    [MemberData(nameof(Names))]
    public void A_target_takes_its_seeds(string name)
    {
        using var target = FuzzTarget.All[name]();
        var seeds = target.Seeds().ToList();

        Assert.NotEmpty(seeds);
        Assert.NotEmpty(target.Words());
        Assert.All(seeds, seed =>
        {
            target.Reset();
            target.Run(seed);
        });
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void A_target_traces_types_that_exist(string name)
    {
        using var target = FuzzTarget.All[name]();
        var types = target.TracedAssemblies.SelectMany(assembly => Assembly.Load(assembly).GetTypes()).Select(type => type.FullName!).ToList();

        Assert.All(target.Traced, prefix => Assert.True(types.Exists(type => type.StartsWith($"MailProxy.{prefix}", StringComparison.Ordinal)), prefix));
    }

    [Theory]
    [MemberData(nameof(ParserChecks))]
    public void A_parser_keeps_its_properties_for_mutations_of_valid_input(string name, string parser)
    {
        using var target = FuzzTarget.OfParsers[name]();
        var check = target.Checks.Single(check => check.Name == parser);
        var fuzzer = new Fuzzer([.. check.Seeds], [.. target.Words()]) { Rounds = 2_000 };

        Assert.All(check.Seeds, seed => Assert.True(check.Run(Encoding.Latin1.GetBytes(seed), new Random(1)), "The parser refuses this seed."));
        fuzzer.Run((octets, random) => check.Run(octets, random) ? $"accepted {octets.Length}" : "refused");
    }

    [Fact]
    public void An_exception_is_a_finding() =>
        Assert.IsType<IndexOutOfRangeException>(Assert.Throws<FindingException>(() => Trial.Run(new Faulty(input => _ = input[1]), [0])).InnerException);

    [Fact]
    public void A_cost_that_grows_with_the_square_is_found_from_short_inputs()
    {
        var target = new Faulty(input => GC.KeepAlive(new byte[input.Length * (long)input.Length / 256]));

        var finding = Assert.Throws<FindingException>(
            () => Enumerable.Range(10, 5_000).ToList().ForEach(number => Trial.Run(target, Encoding.ASCII.GetBytes($"{number}"))));

        Assert.Matches("repeated [0-9]+ times allocated", finding.Message);
    }

    private sealed class Faulty(Action<byte[]> run) : FuzzTarget
    {
        public override string[] Traced => [];

        public override (long Fixed, long PerOctet) Allowance => (1 << 20, 100);

        public override IEnumerable<byte[]> Seeds() => [];

        public override IEnumerable<string> Words() => [];

        public override void Run(byte[] input) => run(input);
    }
}
