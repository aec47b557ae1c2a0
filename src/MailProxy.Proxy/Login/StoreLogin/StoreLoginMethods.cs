namespace MailProxy.Proxy.Login.StoreLogin;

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
        _ => null,
    };
}
