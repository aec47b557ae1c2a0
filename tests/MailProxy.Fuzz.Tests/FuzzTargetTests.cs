namespace MailProxy.Fuzz.Tests;

/// <summary>Keeps the targets of <c>tests/chaos/fuzz</c> usable. All tests are in one class, so that they do not run in parallel.</summary>
public sealed class FuzzTargetTests
{
    public static TheoryData<string> Names => [.. FuzzTarget.All.Keys];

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
