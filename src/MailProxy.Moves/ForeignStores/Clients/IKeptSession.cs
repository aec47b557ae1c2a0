namespace MailProxy.Moves.ForeignStores.Clients;

/// <summary>A session that can wait for its next use.</summary>
internal interface IKeptSession : IAsyncDisposable
{
    /// <summary>Closes what is open. Returns false if the session cannot be used again.</summary>
    Task<bool> TryRestAsync(CancellationToken stop);

    /// <summary>Returns false if the store has ended the session meanwhile.</summary>
    Task<bool> AnswersAsync(CancellationToken stop);
}
