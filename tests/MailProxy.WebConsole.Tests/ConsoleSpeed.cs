using MailProxy.Http.Admin;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.WebConsole.Tests;

/// <summary>Measures the console for <c>bench/console</c>. Not part of the tests, because its figures depend on the machine.</summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class ConsoleSpeed(ConsoleBrowser browser, ITestOutputHelper output) : IClassFixture<ConsoleBrowser>
{
    private const string Weight = """
        [...performance.getEntriesByType('resource'), performance.getEntriesByType('navigation')[0]].reduce((sum, file) => sum + file.transferSize, 0) / 1000
        """;

    private const string FirstPaint = "performance.getEntriesByName('first-contentful-paint')[0].startTime";

    // Scrolls from the first row to the last in 10 s, and returns the time between frames: the median, and the longest.
    private const string Scroll = """
        list => new Promise(done => {
            const frames = [], began = performance.now(), height = list.scrollHeight - list.clientHeight;
            let last = began;
            requestAnimationFrame(function step(now) {
                frames.push(now - last);
                last = now;
                list.scrollTop = height * Math.min(1, (now - began) / 10000);
                if (now - began < 10000) requestAnimationFrame(step);
                else done([...frames.sort((a, b) => a - b)].filter((_, index, all) => index === all.length >> 1 || index === all.length - 1));
            });
        })
        """;

    [Fact(Explicit = true)]
    public async Task Measure()
    {
        var api = new FixedOperations { Sessions = 10_000 };
        for (var round = 1; round <= 3; round++)
        {
            await using var first = await browser.OpenAsync(api, "/console", AdminRole.Operator);
            output.WriteLine(
                $"first page: {await first.Page.EvaluateAsync<double>(Weight):0} kB, first paint after {await first.Page.EvaluateAsync<double>(FirstPaint):0} ms");
            await first.GoAsync("/console/sessions");
            var frames = await first.Page.Locator(".long").EvaluateAsync<double[]>(Scroll);
            output.WriteLine($"10,000 sessions, from end to end in 10 s: a frame takes {frames[0]:0} ms, the longest {frames[1]:0} ms");
        }
    }
}
