using System.Security.Cryptography;

namespace MailProxy.Setup.Connections;

/// <summary>Tries whether an auth_http service checks passwords, as <c>ChecksPasswords</c> says. If it does not, anybody gets in.</summary>
internal static class WrongPasswordTrial
{
    /// <param name="users">If empty, a made-up name is tried. That finds only a service that accepts every name.</param>
    public static async Task TryAsync(ProxyConfig config, IUserDirectory directory, IReadOnlyList<string> users, TrialReport report)
    {
        var service = config.Directory.FindPasswordProviders().Select(entry => entry.Provider)
            .FirstOrDefault(provider => provider is { IsHttp: true, HttpAuth.ChecksPasswords: true });
        if (service is null)
        {
            return;
        }

        var madeUp = $"mailproxy-check@{service.HttpAuth.Domains.FirstOrDefault(config.Node.HostName)}";
        foreach (var user in users.DefaultIfEmpty(madeUp))
        {
            await report.TryAsync(
                $"the refusal of a wrong password for {user}", "If the auth_http service only names the server, set HttpAuth:ChecksPasswords to false.",
                limit => FindProblemAsync(directory, user, limit));
        }
    }

    private static async Task<string?> FindProblemAsync(IUserDirectory directory, string user, CancellationToken limit)
    {
        using var password = new Secret(Encoding.ASCII.GetBytes(RandomNumberGenerator.GetHexString(32)));
        var request = new AuthenticationRequest(user, "", password, "PLAIN", "imap", new(IPAddress.Loopback, 0), IsEncrypted: true);
        var result = await directory.AuthenticateAsync(request, limit);
        if (CredentialCheck.Of(result, isSentToStore: false) == CheckedBy.Directory)
        {
            return "it was accepted, so anybody can log in";
        }

        return result.Outcome == AuthenticationOutcome.TemporarilyUnavailable ? result.Detail : null;
    }
}
