using Microsoft.Extensions.Logging.Abstractions;

namespace MailProxy.Operations.Users;

/// <summary>
/// <c>mailproxy user test USER</c>: asks for a password, and checks it in the directory as a login would. Prints every step and the result. The command asks
/// the directory directly, without the proxies' caches.
/// </summary>
internal static class TestLoginOperation
{
    // This limit is longer than the timeout of every kind of directory, so the operator sees the directory's own error message.
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    public static async Task<TestLoginAnswer> TestAsync(OperationCall call, TestLoginRequest asked)
    {
        var (config, user, protocol, mechanism, stop) = (call.Cluster.Settings, asked.User, asked.Protocol, asked.Mechanism, call.Stop);
        var secretName = mechanism == "PLAIN" ? "password" : "token";
        using var password = new Secret(
            call.ReadPassword($"The {secretName} of {user}: ") ?? throw new OperationException($"No {secretName} was given.") { IsUsage = true });
        using var timeout = new CancellationTokenSource(Patience, call.Cluster.Time);
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(stop, timeout.Token);

        // Even a proxy opens the directory again, because its own would count a wrong password against the user.
        await using var directory = UserDirectoryFactory.Create(
            config.Directory, NullLoggerFactory.Instance, call.Cluster.Time, masterSeparator: config.MasterSeparator,
            stores: (found, request, limit) => TryAtStoreAsync(call, found, request, limit));
        var report = new UserTestReport(user, call.Remarks);
        try
        {
            await directory.StartAsync(patience.Token);
            if (directory.Unreadiness is { } unready)
            {
                report.Step($"the directory is not ready: {unready}");
            }

            report.LookedUp(await directory.LookUpAsync(user, patience.Token));
            var from = asked.Client is null ? null : new IPEndPoint(IPAddress.Parse(asked.Client), 0);
            var request = new AuthenticationRequest(user, "", password, mechanism, protocol, from, IsEncrypted: true) { Trace = report.Step };
            report.Judged(await directory.AuthenticateAsync(request, patience.Token));
            if (mechanism == "PLAIN")
            {
                // A user learns that the account is disabled or expired only after giving the right password. An operator sees this even after a wrong
                // password.
                report.Inspected(await directory.InspectAsync(user, protocol, patience.Token));
            }
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            throw new OperationException($"The directory did not answer within {Patience.TotalMinutes:0} min.");
        }

        return report.ToAnswer();
    }

    private static async Task<AuthenticationResult> TryAtStoreAsync(
        OperationCall call, DirectoryUser user, AuthenticationRequest request, CancellationToken stop)
    {
        var (routing, time) = (call.Cluster.Routing, call.Cluster.Time);
        await routing.ReadyAsync(stop);
        using var proxy = new ProxyNode(
            call.Cluster.Settings.LoadProxySettings(), new Transport.Portable.PortableTransport(time), await call.Cluster.DirectoryAsync(stop),
            routing.Router, NullLogger<ProxyNode>.Instance, time, Random.Shared);
        return await proxy.TryAtStoreAsync(user, request, stop);
    }
}
