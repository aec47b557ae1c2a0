using MailProxy.Proxy.Tests.Rig;
using MailProxy.Routing.Catalog;
using MailProxy.Routing.Health;
using MailProxy.Testing;
using MailProxy.Transport.Linux;
using Xunit;

namespace MailProxy.Proxy.Tests.Relay;

/// <summary>
/// Makes a store fail at every step and in every way. Each case runs by SMTP and by LMTP. It runs with one recipient, and also with two recipients at different
/// stores. Each accepted recipient must have the message once, and the others not at all. The sender's retry must complete the delivery, and no connection may
/// remain.
/// </summary>
public abstract class RelayFaultMatrixSuite(RigTransport on)
{
    private const string Alice = "alice@example.org";
    private const string Bob = "bob@example.org";
    private const string First = "the first";
    private const string Second = "the second";

    // The message is larger than the buffer of an in-memory connection. If a store stops reading, the proxy therefore notices before the message ends.
    private const int LongMessage = 200 * 1024;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    public static TheoryData<StoreStep, StoreTrouble, bool, bool, bool> Cases()
    {
        var cases = new TheoryData<StoreStep, StoreTrouble, bool, bool, bool>();
        foreach (var step in Enum.GetValues<StoreStep>())
        {
            foreach (var trouble in Enum.GetValues<StoreTrouble>().Where(trouble => trouble != StoreTrouble.Defers || CanDefer(step)))
            {
                foreach (var isLmtp in (bool[])[false, true])
                {
                    cases.Add(step, trouble, isLmtp, false, false);
                    cases.Add(step, trouble, isLmtp, true, false);
                    if (step is StoreStep.Data or StoreStep.MidData or StoreStep.AfterDot)
                    {
                        cases.Add(step, trouble, isLmtp, false, true);
                        cases.Add(step, trouble, isLmtp, true, true);
                    }
                }
            }
        }

        return cases;
    }

    [Theory]
    [MemberData(nameof(Cases))]
    public async Task Each_recipient_gets_its_verdict_and_one_copy(StoreStep step, StoreTrouble trouble, bool isLmtp, bool isSeveral, bool isChunked)
    {
        await using var rig = new ProxyRig(on);

        // The test advances the clock until a store times out. The sender must not time out as well.
        rig.Limits.RelayIdle = rig.Limits.RelayEnvelope = rig.Limits.RelayMessage = TimeSpan.FromHours(20);

        // Nor may a sender that is still writing seem to pause. The proxy would leave the stalled connection, and deliver on a new one.
        rig.Relay.SenderPatience = TimeSpan.FromHours(20);
        string[] offers = ["PIPELINING", "8BITMIME", .. isChunked ? ["CHUNKING"] : Array.Empty<string>()];
        rig.Router.AddStore("store-1", step == StoreStep.Tls ? StoreTlsMode.StartTls : StoreTlsMode.None);
        await using var bad =
            new CountingStore(await rig.StoreAsync("store-1", 24)) { Offers = offers, Tls = step == StoreStep.Tls ? rig.StoreTls("store-1") : null };
        await using var good = new CountingStore(await rig.StoreAsync("store-2", 24)) { Offers = offers };
        bad.Break(step, trouble);
        var isStalling = trouble == StoreTrouble.Stalls;
        var slice = step switch
        {
            StoreStep.AfterDot => rig.Limits.RelayVerdict / 8,
            StoreStep.MidData => rig.Limits.RelayStall / 8,
            _ => rig.Limits.StoreLogin / 8,
        };

        // In these cases, the good store must answer within the same eight slices. They must last longer than a stall of the machine.
        var beat = isSeveral && isLmtp && (step == StoreStep.AfterDot || (step == StoreStep.Data && !isChunked)) ? 400 : 25;

        // Advance the clock only while the broken store hangs and the good store is idle, so that no other timeout expires.
        async Task<string> HearAsync(Task<string> reply)
        {
            if (isStalling)
            {
                await Task.WhenAny(reply, bad.ReachedAsync);
            }

            while (isStalling && !reply.IsCompleted)
            {
                await Pace.PauseAsync(beat);
                var isGoodBusy = isSeveral && step == StoreStep.AfterDot && good.CopiesOf(Bob, First) == 0;
                rig.Time.Advance(reply.IsCompleted || isGoodBusy ? TimeSpan.Zero : slice);
            }

            isStalling &= !(await reply).StartsWith('4');
            return await reply;
        }

        var talk = new MailSender(await rig.ConnectAsync(isLmtp ? MailProtocol.Lmtp : MailProtocol.Mx), isLmtp, HearAsync);
        await talk.OpenAsync();
        rig.Node.Health.ProbeWith(new InstantProbe());
        string[] recipients = isSeveral ? [Alice, Bob] : [Alice];
        var codes = await talk.SendAsync(recipients, First, step == StoreStep.MidData ? LongMessage : 0);
        Assert.True(step == StoreStep.Quit || bad.ReachedAsync.IsCompleted, "The store did not get to where it breaks.");
        if (step == StoreStep.Quit)
        {
            Assert.All(codes, code => Assert.Equal(250, code));
            await RestAsync(rig, bad.ReachedAsync);
        }
        else
        {
            AssertVerdicts(codes, step, isLmtp);
            Assert.Equal(0, bad.CopiesOf(Alice, First));
            if (isSeveral)
            {
                AssertOtherCopies(good.CopiesOf(Bob, First), codes[1], step);
            }
        }

        isStalling = false;
        bad.Release();
        string[] again = [.. recipients.Where((_, index) => codes[index] != 250)];
        if (again.Length > 0)
        {
            Assert.All(await talk.SendAsync(again, First), code => Assert.Equal(250, code));
        }

        Assert.All(await talk.SendAsync(recipients, Second), code => Assert.Equal(250, code));
        Assert.Equal((1, 1), (bad.CopiesOf(Alice, First), bad.CopiesOf(Alice, Second)));
        Assert.Equal(isSeveral ? (1, 1) : (0, 0), (good.CopiesOf(Bob, First), good.CopiesOf(Bob, Second)));
        await talk.QuitAsync();
        await AssertNothingIsLeftAsync(rig, bad, good);
    }

    private static bool CanDefer(StoreStep step) => step is not (StoreStep.Tls or StoreStep.MidData or StoreStep.Quit);

    private static void AssertVerdicts(IReadOnlyList<int> codes, StoreStep step, bool isLmtp)
    {
        Assert.InRange(codes[0], 400, 499);
        if (codes.Count > 1)
        {
            // With SMTP, all accepted recipients share one reply to the message.
            var isJoint = !isLmtp && step >= StoreStep.Data;
            Assert.Equal(isJoint ? 451 : 250, codes[1]);
        }
    }

    private static void AssertOtherCopies(int copies, int code, StoreStep step)
    {
        if (code == 250)
        {
            Assert.Equal(1, copies);
        }
        else if (step == StoreStep.Data)
        {
            // If the fault is known before the end of the message, no store gets the message.
            Assert.Equal(0, copies);
        }
    }

    // Advances the clock until the proxy closes its idle connections.
    private static Task RestAsync(ProxyRig rig, Task until) =>
        Eventually.TrueAsync(() => until.IsCompleted, () => "No QUIT.", () => rig.Time.Advance(TimeSpan.FromSeconds(20)), within: Patience);

    private static async Task AssertNothingIsLeftAsync(ProxyRig rig, CountingStore bad, CountingStore good)
    {
        TransportUsage? Usage() => (rig.Transport as LinuxTransport)?.Usage;

        // Each of the two reactors watches the three listeners, which makes 6.
        await Eventually.TrueAsync(
            () => bad.Live + good.Live + rig.Node.Limits.Count == 0 && Usage() is null or { Watched: 6, BuffersRented: 0 },
            () => $"Left: {bad.Live} and {good.Live} at the stores, {rig.Node.Limits.Count} clients, {Usage()}",
            () => rig.Time.Advance(TimeSpan.FromSeconds(20)),
            within: Patience);
    }

    // The proxy probes a store that stalls. A real probe would race with the test's clock, and the store would count as down if it lost.
    private sealed class InstantProbe : IStoreProbe
    {
        public Task<ProbeProblem?> ProbeAsync(StoreNode store, StoreService service, EndpointHealth endpoint, CancellationToken cancellationToken) =>
            Task.FromResult<ProbeProblem?>(null);
    }
}
