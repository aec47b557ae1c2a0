using static MailProxy.Operations.Status.ProblemKinds;

namespace MailProxy.Operations.Status;

/// <summary>Finds the proxies whose clocks are off.</summary>
internal static class ClockOffsets
{
    /// <summary>Returns by how much a proxy's clock is at least ahead.</summary>
    /// <param name="asked">When the request was sent, by the own clock, like <paramref name="answered"/>.</param>
    public static TimeSpan Of(DateTimeOffset told, DateTimeOffset asked, DateTimeOffset answered) => told switch
    {
        _ when told < asked => told - asked,
        _ when told > answered => told - answered,
        _ => TimeSpan.Zero,
    };

    public static string Describe(double seconds) => $"{TextTable.Age(Math.Abs(seconds))} {(seconds > 0 ? "ahead" : "behind")}";

    /// <summary>The clock in the middle counts as right. The asker's own has a vote, and decides a tie.</summary>
    public static IEnumerable<Finding> Find(IReadOnlyList<NodeFindings> nodes, TimeSpan most)
    {
        var all = nodes.Select(node => node.ClockOffset).OfType<TimeSpan>().Append(TimeSpan.Zero).Order().ToList();
        var right = new[] { all[(all.Count - 1) / 2], all[all.Count / 2] }.MinBy(offset => offset.Duration());
        foreach (var node in nodes)
        {
            if (node.ClockOffset - right is { } off && off.Duration() > most)
            {
                yield return ClockOff.At(node.Node, $"it is {Describe(off.TotalSeconds)}, compared with the other proxies and this command's machine");
            }
        }
    }
}
