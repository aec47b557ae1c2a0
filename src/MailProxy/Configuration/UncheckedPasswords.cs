using MailProxy.Proxy.Submission;

namespace MailProxy.Configuration;

/// <summary>
/// Finds the settings with which nobody would check a password. The proxy refuses such logins (<see cref="CredentialCheck"/>),
/// so the operator must learn it before the start.
/// </summary>
internal static class UncheckedPasswords
{
    public static IEnumerable<string> Validate(ProxyConfig config)
    {
        var providers = config.Directory.FindPasswordProviders().ToList();
        var services = providers.FindAll(entry => entry.Provider is { IsHttp: true, HttpAuth.ChecksPasswords: false });
        if (services.Count == 0)
        {
            yield break;
        }

        foreach (var (where, remedy) in FindPlaces(config, hasAllUsers: services.Count == providers.Count))
        {
            yield return $"Directory:{services[0].Path}HttpAuth:ChecksPasswords: this is off, so nobody would check passwords {where}. "
                + $"If the service only names the server, {remedy}. "
                + "If it checks each password, set this to true, and confirm that by 'mailproxy check --login USER'.";
        }
    }

    /// <param name="hasAllUsers">False if a store may serve only the users of another provider.</param>
    private static IEnumerable<(string Where, string Remedy)> FindPlaces(ProxyConfig config, bool hasAllUsers)
    {
        if (config.Http.SignIn.IsOn)
        {
            yield return ("on the sign-in page", "leave Http:SignIn out");
        }

        if (config.Authentication.FindDigestMechanism() is { } digest)
        {
            yield return ($"with {digest}", $"take {digest} out of Authentication:Mechanisms");
        }

        var hasLogins = config.Listeners.Exists(listener => listener.Protocol is not (MailProtocol.Mx or MailProtocol.Lmtp));
        if (!config.Authentication.OffersPasswords() || !(hasLogins || config.Http.Listen is not null))
        {
            yield break;
        }

        var logins = LoginsOf(config).ToList();
        var others = logins.FindAll(login => login.Method != StoreLoginMethod.Password);
        if (others is [var first, ..] && (hasAllUsers || others.Count == logins.Count))
        {
            yield return ($"with the login '{first.Method.ToString().ToLowerInvariant()}'", $"set {first.Setting} to password");
        }

        if (!config.Listeners.Exists(listener => listener.Protocol == MailProtocol.Submission))
        {
            yield break;
        }

        var stores = config.Routing.Stores;
        var relayed = stores.FindAll(store => !store.HasPort(StoreService.Submission));
        if (config.Submission.Mode == SubmissionMode.Relay)
        {
            yield return ("where the proxy relays users' mail", "set Submission:Mode to splice");
        }
        else if (relayed.Count > 0 && (hasAllUsers || relayed.Count == stores.Count))
        {
            yield return ($"where the proxy relays users' mail, as for {relayed[0].Id}", "give that store a port for submission");
        }
    }

    // The login methods that the settings name for some store.
    private static IEnumerable<(string Setting, StoreLoginMethod Method)> LoginsOf(ProxyConfig config)
    {
        var stores = config.Routing.Stores;
        if (stores.Count == 0 || stores.Exists(store => store.Login.Length == 0))
        {
            yield return ("Stores:Login", config.Stores.Login);
        }

        foreach (var (index, store) in stores.Index())
        {
            if (Enum.TryParse<StoreLoginMethod>(store.Login, ignoreCase: true, out var method))
            {
                yield return ($"Routing:Stores:{index}:Login", method);
            }
        }

        foreach (var (index, access) in config.Stores.Access.Index())
        {
            if (config.Routing.Mode == RoutingMode.Consul && access.Login is { } method)
            {
                yield return ($"Stores:Access:{index}:Login", method);
            }
        }
    }
}
