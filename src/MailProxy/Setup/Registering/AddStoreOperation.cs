using MailProxy.Operations.Stores;

namespace MailProxy.Setup.Registering;

/// <summary><c>mailproxy stores add</c>, in a terminal and by the admin API.</summary>
internal static class AddStoreOperation
{
    public static async Task<AddedStore> RunAsync(OperationCall call, AddStoreRequest request, ProxyConfig config)
    {
        // A caller that wants JSON gets the lines of the trials with the result or the error.
        await using var lines = new StringWriter();
        try
        {
            using var registrar = new ServerRegistrar(call.Cluster, request.Agent, call.Remarks ?? lines) { IsRemote = !call.IsInTerminal };
            var server = new NewServer(request.Store, request.Address, NewServer.ReadMeta(request.Meta), request.Server, request.Weight);
            var added = await registrar.AddAsync(server, request.Replace, config, call.Stop);
            return new(added.Service.Id, added.Service.Address, added.Node.Node, added.Service.Meta!)
            {
                Notes = lines.ToString().Split('\n', StringSplitOptions.RemoveEmptyEntries),
            };
        }
        catch (OperationException exception)
        {
            throw new OperationException($"{lines}{exception.Message}", exception) { IsUsage = exception.IsUsage };
        }
        catch (Exception exception) when (exception is ConsulException or MoveException or TimeoutException)
        {
            throw new OperationException(ServerRegistrar.Explain(call.Cluster, exception), exception);
        }
    }
}
