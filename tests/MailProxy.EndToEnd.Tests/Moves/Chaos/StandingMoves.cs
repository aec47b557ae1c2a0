using MailProxy.Moves;
using MailProxy.Moves.Ledger;
using MailProxy.Routing.Consul;

namespace MailProxy.EndToEnd.Tests.Moves.Chaos;

/// <summary>Finishes all unfinished moves after all other activity has stopped.</summary>
internal sealed class StandingMoves(Uri consul, ChaosOperator operators, IReadOnlyList<ChaosUser> users, ChaosJournal journal)
{
    private const int Attempts = 5;

    /// <summary>Resumes every unfinished move.</summary>
    public async Task SettleAsync()
    {
        using var ledger = new MoveLedger(new ConsulOptions { Address = consul.Authority }, TimeProvider.System);
        for (var attempt = 0; attempt < Attempts; attempt++)
        {
            var standing = await ledger.ListAsync(CancellationToken.None);
            if (standing.Count == 0)
            {
                return;
            }

            journal.Note("", $"{standing.Count} moves stand at the end");
            await Task.WhenAll(standing.Select(move =>
                operators.RunAsync(users.Single(user => user.Name == move.Move.User), null, MoveRequestKind.Resume, null)));
        }

        foreach (var left in await ledger.ListAsync(CancellationToken.None))
        {
            journal.Violate(left.Move.User, $"a move cannot be finished: {left.Move}");
        }
    }
}
