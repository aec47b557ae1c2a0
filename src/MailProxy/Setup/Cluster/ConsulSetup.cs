using System.Security.Cryptography;
using MailProxy.Routing.Consul.Client;

namespace MailProxy.Setup.Cluster;

/// <summary><c>mailproxy init consul</c>: makes the tokens valid that the machines have. It writes no route.</summary>
internal sealed class ConsulSetup(ClusterFile cluster, TimeSpan patience, TextWriter report, TimeProvider time)
{
    // The description of each token is this word, its machine and its purpose, with slashes between them.
    private const string Mark = "mailproxy";

    private static readonly TimeSpan Look = TimeSpan.FromSeconds(1);

    /// <returns>False if a node has not come while it was waited for.</returns>
    /// <param name="revoked">The machines whose tokens are deleted, unless their folders have them.</param>
    public async Task<bool> RunAsync(IReadOnlyList<string> revoked, CancellationToken stop)
    {
        using var output = new OutputFolder(cluster.Output);
        var secrets = new ClusterSecrets(output, []);
        var wanted = cluster.Machines
            .SelectMany(ConsulFiles.PurposesOf, (machine, purpose) => TokenOf(machine, purpose, secrets)).ToList();
        if (secrets.HasNew)
        {
            throw new IOException($"Not all machines have their folders. First run: mailproxy init cluster {MoveApi.ShellWord.Of(cluster.FullName)}");
        }

        var options = await FindServerAsync(output, secrets, stop);
        using var consul = ConsulClients.Create(options, time);
        var acl = consul.Acl;
        var present = await acl.ListTokensAsync(stop);
        var unused = present.ExceptBy(wanted.Select(token => token.AccessorId), token => token.Key)
            .Where(token => token.Value.Split('/') is [Mark, _, _]).ToLookup(token => token.Value.Split('/')[1], token => token.Key);
        if (revoked.FirstOrDefault(machine => !unused.Contains(machine)) is { } wrong)
        {
            throw new IOException($"--revoke: '{PrintableText.Of(wrong)}' has no token that is out of use. Nothing was changed.");
        }

        await WritePoliciesAsync(acl, stop);
        var missing = wanted.FindAll(token => !present.ContainsKey(token.AccessorId));
        foreach (var token in missing)
        {
            await acl.CreateTokenAsync(token, stop);
        }

        report.WriteLine($"Tokens: {missing.Count} made, {wanted.Count - missing.Count} were there.");
        await RevokeAsync(acl, unused, revoked, stop);
        return await AwaitNodesAsync(options, stop) || patience == TimeSpan.Zero;
    }

    private static AclToken TokenOf(ClusterMachine machine, string purpose, ClusterSecrets secrets)
    {
        // The accessor follows from the secret, so a second run knows the token and makes no other.
        var secret = ConsulFiles.TokenOf(machine, purpose, secrets);
        var accessor = new Guid(SHA256.HashData(Encoding.UTF8.GetBytes(secret)).AsSpan(0, 16));
        return new(accessor.ToString(), secret, $"{Mark}/{machine.Name}/{purpose}", [new(ConsulFiles.PolicyOf(machine, purpose).Name)]);
    }

    private async Task WritePoliciesAsync(AclEndpoint acl, CancellationToken stop)
    {
        var policies = cluster.Machines.SelectMany(ConsulFiles.PurposesOf, ConsulFiles.PolicyOf).DistinctBy(policy => policy.Name).ToList();
        var written = 0;
        foreach (var policy in policies)
        {
            written += await acl.WritePolicyAsync(policy, stop) ? 1 : 0;
        }

        report.WriteLine($"Policies: {written} written, {policies.Count - written} unchanged.");
    }

    private async Task RevokeAsync(AclEndpoint acl, ILookup<string, string> unused, IReadOnlyList<string> revoked, CancellationToken stop)
    {
        foreach (var tokens in unused)
        {
            var machine = PrintableText.Of(tokens.Key);
            if (!revoked.Contains(tokens.Key))
            {
                report.WriteLine($"Warning: {machine} has tokens that are in no folder. If it does not use them, add --revoke {machine}.");
                continue;
            }

            foreach (var accessor in tokens)
            {
                await acl.DeleteTokenAsync(accessor, stop);
            }

            report.WriteLine($"Tokens of {machine}: {tokens.Count()} deleted.");
        }
    }

    private async Task<ConsulOptions> FindServerAsync(OutputFolder output, ClusterSecrets secrets, CancellationToken stop)
    {
        var (servers, began) = (cluster.With(MachineRole.Consul), time.GetTimestamp());
        for (var attempt = 0; ; attempt++)
        {
            var options = new ConsulOptions
            {
                Address = $"https://{servers[attempt % servers.Count].At(ConsulFiles.HttpsPort)}",
                ServerName = $"server.{ConsulFiles.Datacenter}.consul",
                Token = secrets.Token(ClusterSecrets.ManagementToken),
                CaFile = output.PathOf(ClusterCertificates.OfConsul),
                ClientCertificate = secrets.PathOf(ConsulFiles.OperatorCertificate),
                ClientKey = secrets.PathOf(ConsulFiles.OperatorCertificate),
            };
            try
            {
                // A new Consul knows the management token only after its first election.
                using var consul = ConsulClients.Create(options, time);
                await consul.Acl.ListTokensAsync(stop);
                return options;
            }
            catch (ConsulException exception)
            {
                var advice = $"The folders of {string.Join(", ", servers.Select(server => server.Name))} must be installed first, "
                    + $"and this machine must reach port {ConsulFiles.HttpsPort} there.";
                if (attempt + 1 >= servers.Count && time.GetElapsedTime(began) >= patience)
                {
                    throw new IOException($"{exception.Message.TrimEnd('.')}. {advice}", exception);
                }

                if (attempt + 1 == servers.Count)
                {
                    report.WriteLine($"Waiting for Consul. {advice}");
                }
            }

            await Task.Delay(Look, time, stop);
        }
    }

    // An agent remembers for 30 s that a token was unknown.
    private async Task<bool> AwaitNodesAsync(ConsulOptions options, CancellationToken stop)
    {
        using var admin = new ClusterAdmin(options, time);
        var nodes = cluster.Machines.Where(machine => machine.RunsProxy || machine.Is(MachineRole.Store)).Select(machine => machine.Name).ToList();
        var (began, told) = (time.GetTimestamp(), "");
        while (true)
        {
            var absent = string.Join(", ", nodes.Except(await ListRunningAsync(admin, stop)));
            if (absent.Length == 0)
            {
                report.WriteLine($"These nodes are in Consul: {string.Join(", ", nodes)}.");
                return true;
            }

            if (time.GetElapsedTime(began) >= patience)
            {
                report.WriteLine($"Warning: not in Consul yet: {absent}. Install the folder there, and look into: journalctl -u 'mailproxy-*'");
                return false;
            }

            if (absent != told)
            {
                report.WriteLine($"Waiting for {absent} ...");
                told = absent;
            }

            await Task.Delay(Look, time, stop);
        }
    }

    private async Task<IEnumerable<string>> ListRunningAsync(ClusterAdmin admin, CancellationToken stop)
    {
        var proxies = (await admin.Proxies.ListAsync(stop)).Where(proxy => !proxy.HasLostConsul && proxy.Admin is not null);
        var stores = (await admin.StoresAsync(stop)).Where(store => store.Health == StoreState.Online);
        return proxies.Select(proxy => proxy.Node).Concat(stores.Select(store => store.Id)).Except(await ListStartingAsync(admin, stop));
    }

    // A proxy is listed before it reads the routes, and registers its service when its ports are open.
    // The service's check is ignored, because it fails until a new cluster has a store.
    private async Task<IEnumerable<string>> ListStartingAsync(ClusterAdmin admin, CancellationToken stop)
    {
        // With the health port switched off, proxies register no service.
        if (cluster.Proxy.Http.Admin is "")
        {
            return [];
        }

        var registered = await admin.Proxies.RegisteredAsync(stop);
        return cluster.With(MachineRole.Proxy).Select(machine => machine.Name).Except(registered);
    }
}
