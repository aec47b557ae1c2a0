using System.Globalization;
using MailProxy.Moves;

namespace MailProxy.EndToEnd.Tests.Moves.Chaos;

/// <summary>
/// Simulates an operator who moves one user after another. Some of the operator's commands are interrupted or killed. Some commands resume unfinished moves.
/// Others race with another operator's command for the same user.
/// </summary>
internal sealed class ChaosMover(ChaosOperator operators, IReadOnlyList<ChaosUser> users, ChaosDice dice, ChaosJournal journal)
{
    /// <summary>Begins moves while <paramref name="mayBegin"/> returns true. That function counts the moves of all movers together.</summary>
    public async Task RunAsync(Func<bool> mayBegin, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested && mayBegin())
        {
            var user = dice.Of(users);
            var to = OtherThan(user.Home);
            journal.Count("moves begun");
            var outcome = dice.Next(100) switch
            {
                < 6 => await TogetherAsync(user, to),
                < 14 => await operators.RunProcessAsync(user, to, MoveRequestKind.Begin, dice.Percent(60) ? 400 + dice.Next(2_000) : null),
                < 24 => await operators.RunAsync(user, to, MoveRequestKind.Begin, 20 + dice.Next(600)),
                _ => await operators.RunAsync(user, to, MoveRequestKind.Begin, null),
            };
            if (outcome == ChaosOutcome.Open)
            {
                await GoOnAsync(user);
            }
            else if (outcome == ChaosOutcome.Moved && dice.Percent(10))
            {
                journal.Count("moves begun");
                await operators.RunAsync(user, OtherThan(user.Home), MoveRequestKind.Begin, null);
            }
        }
    }

    // Two operators move the same user to different stores at the same time.
    private async Task<ChaosOutcome> TogetherAsync(ChaosUser user, string to)
    {
        var both = await Task.WhenAll(
            operators.RunAsync(user, to, MoveRequestKind.Begin, null),
            operators.RunAsync(user, OtherThan(to), MoveRequestKind.Begin, null));
        return both.Contains(ChaosOutcome.Open) ? ChaosOutcome.Open : both[0];
    }

    // Resumes the unfinished move, aborts it, or leaves it alone for a while.
    private async Task GoOnAsync(ChaosUser user)
    {
        var choice = dice.Next(100);
        if (choice < 90)
        {
            await operators.RunAsync(user, null, choice < 60 ? MoveRequestKind.Resume : MoveRequestKind.Abort, dice.Percent(15) ? dice.Next(600) : null);
        }
    }

    private string OtherThan(string store)
    {
        while (true)
        {
            var other = string.Create(CultureInfo.InvariantCulture, $"store-{1 + dice.Next(ChaosCluster.Size)}");
            if (other != store)
            {
                return other;
            }
        }
    }
}
