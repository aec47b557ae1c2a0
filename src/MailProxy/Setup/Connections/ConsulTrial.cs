using MailProxy.Routing.Consul.Client;
using MailProxy.Routing.Consul.Setup;

namespace MailProxy.Setup.Connections;

/// <summary>Tries the way to Consul, and the rights of a token.</summary>
internal static class ConsulTrial
{
    public static async Task<bool> ReachesAsync(ConsulOptions options, TrialReport report)
    {
        using var consul = ConsulClients.Create(options, TimeProvider.System);
        return await report.TryAsync(
            $"Consul at {consul.Address}",
            "Start the agent that Consul:Address names, and more than half of Consul's servers. The agent needs their ports 8300 and 8301.",
            async limit => await consul.Status.LeaderAsync(limit) is "" ? "its servers have no leader" : null);
    }

    /// <param name="setting">The setting that names the token.</param>
    /// <returns>False if the token may not read all that it should.</returns>
    public static async Task<bool> TryRightsAsync(
        ConsulOptions options, string setting, IReadOnlyList<ConsulRule> rules, TrialReport report)
    {
        var what = $"the rights of the token in {setting}";
        using var consul = ConsulClients.Create(options, TimeProvider.System);
        IReadOnlyList<ConsulRule>? missing;
        try
        {
            missing = await consul.Acl.FindMissingAsync(rules, report.Stop);
        }
        catch (ConsulException exception)
        {
            report.Add(what, exception.Message, $"Make the tokens with 'mailproxy init consul', or name a valid one in {setting}.");
            return false;
        }

        if (missing is null)
        {
            report.Skip(what, "this Consul has no access control, or does not tell rights.");
            return true;
        }

        report.Add(
            what, missing.Count == 0 ? null : $"it lacks {missing.Count} of {rules.Count} rules",
            $"Add these to the token's policy (docs/routing.md):{string.Concat(missing.Select(rule => $"\n             {rule}"))}");
        return missing.All(rule => rule.Access != "read");
    }
}
