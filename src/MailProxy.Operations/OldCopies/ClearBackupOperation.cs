using MailProxy.Moves.OldCopies;

namespace MailProxy.Operations.OldCopies;

/// <summary><c>mailproxy user clear-backup</c>.</summary>
internal static class ClearBackupOperation
{
    public static async Task<ClearedBackups> ClearAsync(OperationCall call, ClearBackupRequest request)
    {
        await using var context = call.Cluster.OpenMoves(call.Operator);
        await context.StartAsync(call.Stop);

        // The name as typed comes first, because the record of a closed account stays.
        var user = request.User;
        if ((await context.Routes.Backups.ListAsync(user, call.Stop)).Count == 0)
        {
            user = (await context.FindUserAsync(user, call.Stop)).Name;
        }

        var (found, standing) = await new StrayBackups(context, call.Notes).ClearAsync(user, request.Restarted, call.Stop);
        return new(standing.Count == 0, user, found - standing.Count, standing);
    }
}

public sealed record ClearBackupRequest : Request<ClearedBackups>
{
    [Argument("USER", "The canonical name, or an address.")]
    public required string User { get; init; }

    [Option("Ask for no proof, because that Dovecot was restarted or is gone for good. A backup that still runs deletes the user's new mail.")]
    public bool Restarted { get; init; }
}
