namespace MailProxy.Directory.Providers.Stores;

/// <summary>Tries a user's password at the user's store. Only the store's clear refusal gives a wrong password.</summary>
public delegate Task<AuthenticationResult> StoreCheck(DirectoryUser user, AuthenticationRequest request, CancellationToken stop);
