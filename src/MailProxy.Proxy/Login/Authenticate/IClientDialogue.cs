namespace MailProxy.Proxy.Login.Authenticate;

internal interface IClientDialogue
{
    string? Program { get; }

    ValueTask GreetAsync(CancellationToken cancellationToken);

    /// <summary>Serves commands until the client sends credentials. Fails when the client leaves or must be disconnected.</summary>
    ValueTask<Outcome<LoginAttempt>> ReadLoginAsync(CancellationToken cancellationToken);

    /// <summary>Tells the client that its login failed. The client may try again.</summary>
    ValueTask RefuseAsync(ProxyFailure failure, string? userText, CancellationToken cancellationToken);

    /// <summary>Tells the client that it is logged in, with the text of the store's reply.</summary>
    ValueTask AcceptAsync(StoreWelcome welcome, CancellationToken cancellationToken);
}
