using MailProxy.Runtime;

namespace MailProxy.Moves;

/// <summary>Prints the output of <c>mailproxy user move</c>.</summary>
internal sealed class MoveReport(MoveOutput output) : CommandReport(output)
{
    private static readonly TimeSpan CopyLines = TimeSpan.FromSeconds(1);

    private CopyProgress _copied;
    private CopyProgress _largest;
    private TimeSpan _lastCopyLine = -CopyLines;

    public void Report(MoveProgress value)
    {
        if (value.Copied is { } copied)
        {
            // Each pass counts from zero, and the last one often has nothing to copy.
            _largest = copied.Messages > _largest.Messages ? copied : _largest;

            // The store is asked every second how much it has copied. Nothing is printed if the answer is the same as before.
            if (copied == _copied || (copied.Messages == 0 && _copied.Messages == 0))
            {
                return;
            }

            if (value.Elapsed - _lastCopyLine < CopyLines)
            {
                _copied = copied;
                return;
            }

            (_copied, _lastCopyLine) = (copied, value.Elapsed);
        }

        var text = value.Copied is { } count
            ? string.Create(CultureInfo.InvariantCulture, $"{count.Messages} messages, {count.Octets / 1048576.0:0.0} MiB copied")
            : value.Text;
        Tell(
            string.Create(CultureInfo.InvariantCulture, $"{value.Elapsed.TotalSeconds,7:0.00} s  {MoveText.NameOf(value.Step),-10}  {text}"),
            new MoveStepLine(MoveText.NameOf(value.Step), Math.Round(value.Elapsed.TotalSeconds, 3), value.Text, value.Copied?.Messages, value.Copied?.Octets));
    }

    public void End(string user, string from, string to, MoveResult result)
    {
        var isMoved = result.Outcome == MoveOutcome.Moved;

        // A job's record keeps only these last words.
        var why = result.Reason.Length > 0 ? $" The cause: {result.Reason.TrimEnd('.')}." : "";
        Tell(
            isMoved
                ? string.Create(CultureInfo.InvariantCulture, $"{user} lives at {to} now; logins waited for {result.Held.TotalSeconds:0.0} s.")
                : result.IsCopyLeft ? $"{user} still lives at {from}. Mail that was copied to {to} was not deleted there.{why}"
                : $"{user} still lives at {from}; nothing is left of the move.{why}",
            new MoveEnd(
                isMoved, user, isMoved ? to : from, result.Reason.Length > 0 ? result.Reason : null, Math.Round(result.Held.TotalSeconds, 3), _largest.Messages,
                _largest.Octets));
    }

    public void Preview(MovePreview move) => Tell(
        string.Join("\n  ", [
            $"{move.User} can move from {move.From} to {move.To}{(move.Octets is { } octets ? $": {move.Messages} messages, {Amount.Size(octets)}" : "")}. No mail was copied.",
            .. move.Notes]),
        move);

    public void Status(MoveListing? listing, string user)
    {
        if (listing is not { Move: var move })
        {
            Tell($"{user} is not being moved.", new MoveStatus(user, Moving: false));
            return;
        }

        Tell(
            $"{move.User}: from {move.From} to {move.To}, step {MoveText.NameOf(move.Step)}{(move.Undo ? " (being undone)" : "")}, "
                + $"{(MoveMachine.IsHeld(move.Step) ? "on hold" : "served")}; by {move.Operator} since {move.Started:yyyy-MM-dd HH:mm:ss} UTC, "
                + (listing.IsDriven ? "whose command is running." : $"whose command has stopped. {HowToContinue(move)}"),
            new MoveStatus(
                user, Moving: true, move.Id, move.From, move.To, MoveText.NameOf(move.Step), move.Undo, move.Started, move.Operator, listing.IsDriven));
    }

    /// <summary>Names the commands that continue or undo an interrupted move.</summary>
    public static string HowToContinue(MoveRecord move)
    {
        var user = ShellWord.Of(move.User);
        var copier = move.Undo ? null : move.Via;
        return $"Continue: mailproxy user move {user} --resume{(copier is null ? "" : " --via COMMAND")}. Undo: mailproxy user move {user} --abort."
            + (copier is null ? "" : $" COMMAND copies the mail; {move.Operator} gave '{copier}'.");
    }
}
