namespace MailProxy.Dev.Agent.Http;

/// <summary>Applies several operations on keys as one atomic transaction.</summary>
internal sealed class TxnHandler(AgentState state, TimeProvider time) : IAgentEndpoint
{
    private const int Conflict = 409;

    // Consul up to version 1.13 accepts at most 64 operations in a transaction.
    private const int MaxOperations = 64;

    public string Path => "/v1/txn";

    public async Task<AgentReply> AnswerAsync(AgentRequest request)
    {
        if (!request.IsPut)
        {
            return AgentReply.MethodNotAllowed(request.Method);
        }

        var (operations, error) = await request.JsonAsync(ConsulJson.Default.ListTxnOperation);
        if (operations is null)
        {
            return error!;
        }

        if (operations.Count > MaxOperations)
        {
            return AgentReply.Text(413, $"Transaction contains too many operations ({operations.Count} > {MaxOperations})");
        }

        if (operations.Any(o => o?.Kv is null || o.Kv.Key.Length == 0))
        {
            return AgentReply.Text(400, "the embedded agent supports only KV operations, and each needs a key");
        }

        if (operations.FirstOrDefault(o => o.Kv!.Value?.Length > AgentRequest.MaxBody) is not null)
        {
            return AgentReply.TooLarge(AgentRequest.MaxBody + 1);
        }

        var denied =
            operations.Select((o, i) => (Index: i, What: Refusal(request.Token, o.Kv!))).Where(d => d.What is not null)
                .Select(d => new TxnError(d.Index, d.What!)).ToList();
        if (denied.Count != 0)
        {
            return AgentReply.Json(new TxnAnswer { Errors = denied }, ConsulJson.Default.TxnAnswer, null, Conflict);
        }

        var answer = state.Change(s => Apply(s, [.. operations.Select(o => o.Kv!)], time.GetUtcNow()));
        await state.PersistAsync(request.Gone);
        var shown = answer with { Results = answer.Results?.Where(r => request.Token.MayRead("key", r.Kv.Key)).ToList() };
        return AgentReply.Json(shown, ConsulJson.Default.TxnAnswer, null, answer.Errors is null ? 200 : Conflict);
    }

    // The operations get and get-tree need no access check, because the answer leaves out entries that the token has no right to read. The operations
    // check-session and check-index need read access, because their result reveals something about the key. For check-not-exists, Consul requires write access.
    private static string? Refusal(AclToken token, TxnKvOperation operation) => operation.Verb switch
    {
        "get" or "get-tree" => null,
        "check-session" or "check-index" => token.MayRead("key", operation.Key) ? null : token.Refusal("key", "read", operation.Key),
        "delete-tree" => token.MayWriteTree(operation.Key) ? null : token.Refusal("key", "write", operation.Key),
        _ => token.MayWrite("key", operation.Key) ? null : token.Refusal("key", "write", operation.Key),
    };

    private static (ClusterState Next, TxnAnswer Answer) Apply(ClusterState before, IReadOnlyList<TxnKvOperation> operations, DateTimeOffset now)
    {
        var next = before;
        var results = new List<TxnResult>();
        var errors = new List<TxnError>();
        for (var i = 0; i < operations.Count; i++)
        {
            var outcome = TxnStep.Apply(next, operations[i], now);
            next = outcome.Next;
            results.AddRange(outcome.Entries.Select(e => new TxnResult(e)));
            if (outcome.Problem is { } what)
            {
                errors.Add(new TxnError(i, what));
            }
        }

        return errors.Count == 0 ? (next, new TxnAnswer { Results = results }) : (before, new TxnAnswer { Errors = errors });
    }
}
