namespace MailProxy.Directory.Providers.Stores;

/// <summary>A client's login that will go to the user's store anyway, and so can check the password on its own connection.</summary>
public interface IStoreLogin
{
    /// <summary>Like <see cref="StoreCheck"/>. Returns null, and does nothing, if this user's session will not go to a store.</summary>
    ValueTask<AuthenticationResult?> TryAsync(DirectoryUser user);
}
