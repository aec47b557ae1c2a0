using MailProxy.Moves;
using MailProxy.Operations;
using MailProxy.Operations.Moving;

namespace MailProxy.EndToEnd.Tests.Examples;

/// <summary>Stands in for an operation's method: it sends samples of the reports, and returns one of the answer.</summary>
internal static class SampleRun
{
    /// <summary>Returns the types of all reports that a command can print.</summary>
    public static IEnumerable<Type> ReportsOf(Operation operation)
    {
        // No route has --status for these commands, so the table does not name its report.
        Type[] status = operation.Command switch
        {
            "stores drain" => [typeof(DrainStatus)],
            "slots rebalance" or "slots assign" => [typeof(RebalanceStatus)],
            _ => [],
        };
        return operation.Routes.SelectMany(route => route.Reports.Concat(route.Returns)).Concat(status).Distinct();
    }

    public static Task<Answer> RunAsync(Operation operation, Sample sample, IEnumerable<Type> reports, Action<Answer> send)
    {
        foreach (var report in reports.Select(sample.Of))
        {
            send(report is MoveLine line ? new MoveAnswer(line, "text") : (Answer)report);
        }

        return Task.FromResult((Answer)sample.Of(operation.AnswerType));
    }
}
