using System.Text.RegularExpressions;

namespace MailProxy.Http.Metrics;

/// <summary>
/// Writes metrics in Prometheus' text format 0.0.4. Names follow OpenTelemetry's rules for Prometheus: <c>mailproxy.splice.io</c> in bytes becomes
/// <c>mailproxy_splice_io_bytes_total</c>.
/// </summary>
internal static partial class PrometheusText
{
    public const string ContentType = "text/plain; version=0.0.4; charset=utf-8";

    public static string Write(IEnumerable<CollectedInstrument> instruments)
    {
        var text = new StringBuilder();

        // Several nodes in one process have the same metrics. The text format allows each metric name only once, so the nodes' values are added up.
        foreach (var group in instruments.GroupBy(NameOf, StringComparer.Ordinal).OrderBy(group => group.Key, StringComparer.Ordinal))
        {
            var first = group.First();
            var series = group.SelectMany(instrument => instrument.Series).GroupBy(one => LabelsOf(one.Tags), StringComparer.Ordinal).ToList();
            if (series.Count == 0)
            {
                continue;
            }

            text.Append(CultureInfo.InvariantCulture, $"# HELP {group.Key} {first.Help.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\n", "\\n", StringComparison.Ordinal)}\n");
            text.Append(CultureInfo.InvariantCulture, $"# TYPE {group.Key} {first.Kind.ToString().ToLowerInvariant()}\n");
            foreach (var same in series)
            {
                var values = same.Select(one => one.Read()).ToList();
                if (first.Kind == MetricKind.Histogram)
                {
                    WriteHistogram(text, group.Key, same.Key, values);
                }
                else
                {
                    WriteLine(text, group.Key, same.Key, values.Sum(value => value.Sum));
                }
            }
        }

        return text.ToString();
    }

    private static void WriteHistogram(StringBuilder text, string name, string labels, List<CollectedValue> values)
    {
        var (bounds, count) = (values[0].Bounds, 0L);
        for (var i = 0; i <= bounds.Length; i++)
        {
            // Prometheus buckets are cumulative: each count includes the counts of all lower buckets.
            count += values.Sum(value => value.Buckets[i]);
            var bound = i < bounds.Length ? bounds[i].ToString(CultureInfo.InvariantCulture) : "+Inf";
            WriteLine(text, name + "_bucket", $"{labels}{(labels.Length == 0 ? "" : ",")}le=\"{bound}\"", count);
        }

        WriteLine(text, name + "_sum", labels, values.Sum(value => value.Sum));
        WriteLine(text, name + "_count", labels, count);
    }

    private static void WriteLine(StringBuilder text, string name, string labels, double value) =>
        text.Append(name).Append(labels.Length == 0 ? "" : $"{{{labels}}}").Append(' ').Append(value.ToString(CultureInfo.InvariantCulture)).Append('\n');

    private static string NameOf(CollectedInstrument instrument)
    {
        var name = NotInNames().Replace(instrument.Name, "_");
        var unit = instrument.Unit switch { "s" => "_seconds", "By" => "_bytes", "%" => "_percent", _ => "" };
        return name + (name.EndsWith(unit, StringComparison.Ordinal) ? "" : unit) + (instrument.Kind == MetricKind.Counter ? "_total" : "");
    }

    private static string LabelsOf(IReadOnlyList<KeyValuePair<string, object?>> tags) =>
        string.Join(',', tags.Select(tag => $"{NotInNames().Replace(tag.Key, "_")}=\"{Escape(Convert.ToString(tag.Value, CultureInfo.InvariantCulture) ?? "")}\""));

    private static string Escape(string value) => value.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal)
        .Replace("\n", "\\n", StringComparison.Ordinal);

    [GeneratedRegex("[^a-zA-Z0-9_]")]
    private static partial Regex NotInNames();
}
