namespace MailProxy.Moves.ForeignStores;

/// <summary>What one move does about messages that the old store cannot hand out.</summary>
/// <param name="skips">True for <c>--skip-damaged</c>.</param>
internal sealed class DamageGuard(bool skips, TextWriter output)
{
    private const int Named = 10;

    private DamageSearch? _search;
    private bool _isFlagged;

    public bool IsByDsync { get; set; }

    /// <summary>If damaged messages are to be skipped, finds them once, and hides them from the move. Changes nothing.</summary>
    public async Task SkipAsync(Account source, CancellationToken stop)
    {
        if (skips && _search is null)
        {
            var search = new DamageSearch(source, IsByDsync);
            await search.RunAsync(stop);
            (_search, source.Skipped) = (search, search.Found);
        }
    }

    /// <summary>Call this before a pass. It names the skipped messages, and makes a Dovecot's copy pass them over.</summary>
    public async Task FlagAsync(MoveRecord move, CancellationToken stop)
    {
        if (_isFlagged || _search is not { Found.Count: > 0 })
        {
            return;
        }

        foreach (var mail in _search.Found)
        {
            await output.WriteLineAsync($"{move.User}: {mail} is damaged, and stays at {move.From}.");
        }

        if (move.ToKind == StoreKind.Dovecot)
        {
            await _search.FlagAsync(stop);
        }

        _isFlagged = true;
    }

    /// <summary>If reading mail fails, names the damaged messages. Repeats the work if the store has repaired them by itself.</summary>
    public async Task ExplainAsync(Account source, Func<Task> work, CancellationToken stop)
    {
        try
        {
            await work();
        }
        catch (MoveException exception) when (exception.Cause == MoveCauses.Copy && !skips)
        {
            var search = await TrySearchAsync(source, stop);
            if (search is { Found.Count: > 0 })
            {
                var more = search.Found.Count > Named ? $", and {search.Found.Count - Named} more" : "";
                throw new MoveException(
                    $"{source.Node.Id} cannot read mail of {source.Name}: {string.Join(", ", search.Found.Take(Named))}{more}. "
                    + "Repair that there, or leave it behind with --skip-damaged",
                    exception)
                {
                    Cause = MoveCauses.Damaged,
                };
            }

            // The failed attempt itself may have made the store repair a message.
            if (search is null)
            {
                throw;
            }

            await work();
        }
    }

    private async Task<DamageSearch?> TrySearchAsync(Account source, CancellationToken stop)
    {
        try
        {
            var search = new DamageSearch(source, IsByDsync);
            await search.RunAsync(stop);
            return search;
        }
        catch (MoveException exception) when (exception.Cause != MoveCauses.Damaged)
        {
            return null;
        }
    }
}
