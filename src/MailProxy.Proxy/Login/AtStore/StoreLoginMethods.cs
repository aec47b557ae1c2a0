namespace MailProxy.Proxy.Login.AtStore;

public static class StoreLoginMethods
{
    /// <summary>
    /// Returns the login method from the meta key <c>login</c> of the store's Consul service, or the proxy's default if the key is not set. Returns null if the
    /// key names an unknown method.
    /// </summary>
    public static StoreLoginMethod? Of(StoreNode node, StoreLoginMethod fallback) => node.Login switch
    {
        null or "" => fallback,
        "external" => StoreLoginMethod.External,
        "token" => StoreLoginMethod.Token,
        "master" => StoreLoginMethod.Master,
        "password" => StoreLoginMethod.Password,
        "bearer" => StoreLoginMethod.Bearer,
        "common" => StoreLoginMethod.Common,
        _ => null,
    };

    /// <summary>
    /// Returns how a command logs in, which has no user's password. At a store that users reach with their own, it needs
    /// an account of that store: the common one must not be shown to a store that was not set up for it.
    /// </summary>
    public static StoreLoginMethod? ForCommands(StoreNode node, StoreLegOptions options)
    {
        var method = Of(node, options.Login);
        var hasAccount = options.Access.Exists(access => access.Store == node.Id && access.MasterUser.Length > 0);
        return method is StoreLoginMethod.Password or StoreLoginMethod.Bearer && hasAccount ? StoreLoginMethod.Master : method;
    }
}
