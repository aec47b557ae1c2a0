using MailProxy.Operations;
using MailProxy.Routing.Consul.Client;

namespace MailProxy.Moves.Tests.Commands;

internal static class RigCommands
{
    public static CancellationToken Stop => TestContext.Current.CancellationToken;

    /// <summary>What another command on the same machine works with.</summary>
    public static MoveContext Open(this MoveRig rig) => rig.Call(TextWriter.Null).Cluster.OpenMoves("bob");

    public static async Task<T> AskAsync<T>(this MoveRig rig, Request<T> request, bool isInTerminal = false)
        where T : Answer
    {
        var call = rig.Call(TextWriter.Null) with { IsInTerminal = isInTerminal };
        await using var cluster = call.Cluster;
        return (T)await OperationTable.For(request).RunAsync(call, request).WaitAsync(MoveRig.Patience, Stop);
    }

    /// <summary>Returns the keys of a folder in Consul, in the form that <see cref="MoveRig.PutAsync"/> takes.</summary>
    public static async Task<Dictionary<string, string>> ExportAsync(this MoveRig rig, string folder)
    {
        using var client = ConsulClients.Create(rig.Consul, TimeProvider.System);
        var pairs = await client.Kv.ListAsync($"{rig.Consul.Prefix}/{folder}/", default, Stop);
        return pairs.Value.ToDictionary(pair => pair.Key[(rig.Consul.Prefix.Length + 1)..], pair => Encoding.UTF8.GetString(pair.Value ?? []));
    }

    public static async Task ImportAsync(this MoveRig rig, IEnumerable<KeyValuePair<string, string>> keys)
    {
        foreach (var (key, value) in keys)
        {
            await rig.PutAsync(key, value);
        }
    }

    /// <summary>For a hook that runs within a store's request, and so cannot await.</summary>
    public static void Now(Func<Task> change) => Task.Run(change, Stop).Wait(Stop);
}
