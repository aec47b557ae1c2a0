namespace MailProxy.EndToEnd.Tests.OtherStores;

/// <summary>Leaves in a <see cref="MixedCluster"/> what the commands of version 1.1.0 (commit 621d944f) have left.</summary>
internal interface IEarlierRelease
{
    /// <summary>Moves a user between Dovecots, and leaves a marked old copy.</summary>
    Task MoveAsync(string user, string from, string to);

    /// <summary>Leaves a move whose command was killed after its first pass.</summary>
    Task BeginMoveAsync(string user, string from, string to);

    /// <summary>Leaves a user at <paramref name="to"/> with an empty INBOX, and one deleted message in a file with an end.</summary>
    Task SetAsideAsync(string user, string from, string to, string id);
}
