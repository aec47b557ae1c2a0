using System.Diagnostics.Metrics;
using MailProxy.Logging;
using Serilog.Events;
using Serilog.Parsing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Logging;

/// <summary>Logging never waits for a slow output.</summary>
public sealed class LogQueueTests
{
    private const int Capacity = 10;

    [Fact]
    public void Lines_are_written_in_order_and_completely_before_the_end()
    {
        using var output = new HeldOutput(isOpen: true);
        using (var queue = new LogQueue(output, TimeProvider.System))
        {
            Log(queue, 0, 1_000);
        }

        Assert.Equal(Enumerable.Range(0, 1_000).Select(Text), output.Lines);
    }

    [Fact]
    public void A_debug_line_is_written_before_its_caller_goes_on()
    {
        using var output = new HeldOutput(isOpen: true);
        using var queue = new LogQueue(output, TimeProvider.System);
        for (var number = 0; number < 100; number++)
        {
            // The caller waits for at most a second.
            var began = Environment.TickCount64;
            Log(queue, number, 1, LogEventLevel.Debug);
            Assert.True(output.Lines.Count == number + 1 || Environment.TickCount64 - began >= 990);
            Settle(queue);
        }
    }

    [Fact]
    public async Task Only_the_first_debug_line_waits_for_a_blocked_output()
    {
        using var output = new HeldOutput(isOpen: false);
        using var queue = new LogQueue(output, TimeProvider.System);
        await Task.Run(() => Log(queue, 0, 1_000, LogEventLevel.Debug)).WaitAsync(TimeSpan.FromSeconds(20));
        output.Open();
        Settle(queue);
        Assert.Equal(1_000, output.Lines.Count);
    }

    [Fact]
    public void Lines_for_a_blocked_output_are_dropped_and_a_later_line_has_their_number()
    {
        using var output = new HeldOutput(isOpen: false);
        using var queue = new LogQueue(output, TimeProvider.System, Capacity);
        var dropped = 0L;
        using var listener =
            new MeterListener
            {
                InstrumentPublished = (instrument, it) =>
                {
                    if (instrument.Name == "mailproxy.log.dropped")
                    {
                        it.EnableMeasurementEvents(instrument);
                    }
                }
            };
        listener.SetMeasurementEventCallback<long>((_, value, _, _) => Interlocked.Add(ref dropped, value));
        listener.Start();

        // The queue holds at most Capacity lines, and the writing thread may hold another Capacity lines. All other lines are dropped.
        Log(queue, 0, Capacity * 5);
        Assert.InRange(dropped, Capacity * 3, Capacity * 4);
        Assert.Contains("log lines were dropped: standard output was not read", queue.Notice, StringComparison.Ordinal);
        output.Open();
        Settle(queue);
        Assert.Null(queue.Notice);
        Log(queue, 1_000, 1);
        Settle(queue);
        var lines = output.Lines;
        Assert.Equal(Text(1_000), lines[^1]);

        // If the writing thread takes its lines between two drops, it reports the drops in two lines.
        var missing = lines.Where(line => line.Contains(" log lines are missing here", StringComparison.Ordinal)).ToList();
        Assert.InRange(missing.Count, 1, 2);
        Assert.Equal(dropped, missing.Sum(line => long.Parse(line.Split(' ')[0], System.Globalization.CultureInfo.InvariantCulture)));
        Assert.Equal(Capacity * 5, dropped + lines.Count - missing.Count - 1);
    }

    [Fact]
    public void A_failing_output_is_tried_again_and_reported()
    {
        using var output = new HeldOutput(isOpen: true) { Problem = "No space left on device" };
        using var queue = new LogQueue(output, TimeProvider.System, Capacity);
        while (queue.Notice is null)
        {
            Log(queue, 0, 1);
        }

        SpinWait.SpinUntil(() => queue.Notice!.Contains("No space left", StringComparison.Ordinal), TimeSpan.FromSeconds(20));
        Assert.Contains("No space left on device", queue.Notice, StringComparison.Ordinal);
        output.Problem = null;
        SpinWait.SpinUntil(() => queue.Notice is null, TimeSpan.FromSeconds(20));
        Assert.Single(output.Lines, line => line.Contains("missing here: \"No space left on device\"", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(null)]
    [InlineData("Broken pipe")]
    public async Task The_process_ends_although_the_output_is_blocked(string? problem)
    {
        using var output = new HeldOutput(isOpen: problem is not null) { Problem = problem };
        var queue = new LogQueue(output, TimeProvider.System, Capacity);
        Log(queue, 0, Capacity);
        await Task.Run(queue.Dispose).WaitAsync(TimeSpan.FromSeconds(20));
    }

    private static string Text(int number) => $"line {number}";

    // One Flush waits for at most two seconds, which may not be enough on a busy machine.
    private static void Settle(LogQueue queue)
    {
        for (var round = 0; round < 10; round++)
        {
            queue.Flush();
        }
    }

    private static void Log(LogQueue queue, int first, int count, LogEventLevel level = LogEventLevel.Information)
    {
        foreach (var number in Enumerable.Range(first, count))
        {
            queue.Emit(new LogEvent(DateTimeOffset.UnixEpoch, level, null, new MessageTemplateParser().Parse(Text(number)), []));
        }
    }
}
