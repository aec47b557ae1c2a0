using System.Diagnostics.Metrics;
using MailProxy.Http.Metrics;
using Xunit;

namespace MailProxy.Http.Tests;

/// <summary><c>/metrics</c> in Prometheus' text format.</summary>
public sealed class MetricsTests : HttpTierFixture
{
    [Fact]
    public async Task Counters_gauges_and_histograms_have_the_names_and_values_of_prometheus()
    {
        using var meter = new Meter("MailProxy.MetricsTests");
        using var foreign = new Meter("Elsewhere.MetricsTests");
        var bytes = meter.CreateCounter<long>("test.metrics.io", "By", "Octets, by \"direction\".\nSecond line.");
        var open = meter.CreateUpDownCounter<long>("test.metrics.open", "{session}", "Open sessions.");
        var time = meter.CreateHistogram<double>("test.metrics.duration", "s", "Time.");
        meter.CreateObservableGauge("test.metrics.age", () => 1.5, "s", "Age.");
        foreign.CreateCounter<long>("test.metrics.foreign").Add(1);
        bytes.Add(5, Tag("network.io.direction", "receive"));
        bytes.Add(7, Tag("network.io.direction", "receive"));
        bytes.Add(1, Tag("network.io.direction", "a\\b\"c\nd"));
        open.Add(3);
        open.Add(-1);
        time.Record(0.004, Tag("phase", "x"));
        time.Record(0.3, Tag("phase", "x"));
        time.Record(100, Tag("phase", "x"));

        using var answer = await Client.GetAsync(new Uri(Admin, "/metrics"));
        Assert.Equal("text/plain; version=0.0.4; charset=utf-8", answer.Content.Headers.ContentType!.ToString());
        var lines = (await answer.Content.ReadAsStringAsync()).Split('\n').Where(line => line.Contains("test_metrics", StringComparison.Ordinal)).ToList();
        Assert.Equal(
            [
                "# HELP test_metrics_age_seconds Age.",
                "# TYPE test_metrics_age_seconds gauge",
                "test_metrics_age_seconds 1.5",
                "# HELP test_metrics_duration_seconds Time.",
                "# TYPE test_metrics_duration_seconds histogram",
            ], lines.Take(5));
        Assert.Contains("test_metrics_duration_seconds_bucket{phase=\"x\",le=\"0.0025\"} 0", lines);
        Assert.Contains("test_metrics_duration_seconds_bucket{phase=\"x\",le=\"0.005\"} 1", lines);
        Assert.Contains("test_metrics_duration_seconds_bucket{phase=\"x\",le=\"0.5\"} 2", lines);
        Assert.Contains("test_metrics_duration_seconds_bucket{phase=\"x\",le=\"+Inf\"} 3", lines);
        Assert.Contains("test_metrics_duration_seconds_sum{phase=\"x\"} 100.304", lines);
        Assert.Contains("test_metrics_duration_seconds_count{phase=\"x\"} 3", lines);
        Assert.Contains("# HELP test_metrics_io_bytes_total Octets, by \"direction\".\\nSecond line.", lines);
        Assert.Contains("# TYPE test_metrics_io_bytes_total counter", lines);
        Assert.Contains("test_metrics_io_bytes_total{network_io_direction=\"receive\"} 12", lines);
        Assert.Contains("test_metrics_io_bytes_total{network_io_direction=\"a\\\\b\\\"c\\nd\"} 1", lines);
        Assert.Contains("test_metrics_open 2", lines);
        Assert.DoesNotContain(lines, line => line.Contains("foreign", StringComparison.Ordinal));
    }

    [Fact]
    public void Two_nodes_in_one_process_are_added_up_and_counters_never_fall()
    {
        using var collector = new MetricsCollector();
        using var one = new Meter("MailProxy.MetricsTests");
        one.CreateCounter<long>("test.twice").Add(1);
        one.CreateUpDownCounter<long>("test.now").Add(1);
        using (var two = new Meter("MailProxy.MetricsTests"))
        {
            two.CreateCounter<long>("test.twice").Add(2);
            two.CreateUpDownCounter<long>("test.now").Add(2);
            Assert.Contains("\ntest_now 3\n", collector.Read(PrometheusText.Write), StringComparison.Ordinal);
        }

        var text = collector.Read(PrometheusText.Write);
        Assert.Contains("\ntest_now 1\n", text, StringComparison.Ordinal);
        Assert.Contains("\ntest_twice_total 3\n", text, StringComparison.Ordinal);
    }

    [Fact]
    public void The_number_of_combinations_is_limited()
    {
        using var collector = new MetricsCollector();
        using var meter = new Meter("MailProxy.MetricsTests");
        var counter = meter.CreateCounter<long>("test.many");
        for (var i = 0; i < 12_000; i++)
        {
            counter.Add(1, Tag("number", i));
        }

        Assert.Equal(10_000, collector.Read(all => all.Single(instrument => instrument.Name == "test.many").Series.Count));
    }

    [Fact]
    public void A_meter_may_be_disposed_while_its_gauges_are_read()
    {
        using var collector = new MetricsCollector();
        using var staying = new Meter("MailProxy.MetricsTests");
        var leaving = new Meter("MailProxy.MetricsTests");

        // The collectors of other tests read this gauge too, on their own threads. Only a read on this test's thread may dispose the meter.
        var thread = Environment.CurrentManagedThreadId;
        leaving.CreateObservableGauge("test.leaving.first", () =>
        {
            if (Environment.CurrentManagedThreadId == thread)
            {
                leaving.Dispose();
            }

            return 1;
        });
        leaving.CreateObservableGauge("test.leaving.second", () => 2);
        staying.CreateObservableGauge("test.staying", () => 3);

        Assert.Contains("\ntest_staying 3\n", collector.Read(PrometheusText.Write), StringComparison.Ordinal);
    }

    private static KeyValuePair<string, object?> Tag(string name, object value) => new(name, value);
}
