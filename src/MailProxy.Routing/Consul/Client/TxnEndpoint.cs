namespace MailProxy.Routing.Consul.Client;

/// <summary>Consul's HTTP endpoint <c>/v1/txn</c>.</summary>
internal sealed class TxnEndpoint(ConsulHttp http, ConsulOptions options) : IConsulTxn
{
    private const int Conflict = 409;

    public Task<TxnAnswer> ApplyAsync(IReadOnlyList<TxnKvOperation> operations, CancellationToken cancellationToken) =>
        ApplyAsync(operations, isConsistent: false, cancellationToken);

    /// <param name="isConsistent">For a transaction that only reads: the same as <see cref="ConsulQuery.Consistent"/>.</param>
    public async Task<TxnAnswer> ApplyAsync(IReadOnlyList<TxnKvOperation> operations, bool isConsistent, CancellationToken cancellationToken)
    {
        if (operations.Count > IConsulTxn.MaxOperations)
        {
            throw new ArgumentException($"{operations.Count} operations in one transaction; {IConsulTxn.MaxOperations} are possible", nameof(operations));
        }

        foreach (var operation in operations)
        {
            // Refuse an invalid key here. Consul would accept it in a transaction, but nobody could read the key by URL afterwards.
            if (operation.Verb != "get-tree" && ConsulKey.Problem(operation.Key) is { } problem)
            {
                throw new ArgumentException(problem, nameof(operations));
            }
        }

        List<TxnOperation> list = [.. operations.Select(o => new TxnOperation(WithScope(o)))];
        var body = JsonSerializer.SerializeToUtf8Bytes(list, ConsulJson.Default.ListTxnOperation);
        var reply = await http.SendAsync(HttpMethod.Put, "txn", isConsistent ? "consistent" : "", body, cancellationToken);
        var answer = (reply.Status == Conflict ? reply : reply.Require()).Json(ConsulJson.Default.TxnAnswer);
        if (reply.Status == Conflict && answer.Errors is null or { Count: 0 })
        {
            // Callers would take an answer without errors for a success.
            throw reply.Error();
        }

        return answer.Errors?.FirstOrDefault(e => ConsulFaults.IsDenied(e.What)) is { } denied ? throw Denied(reply, denied, operations) : answer;
    }

    // This endpoint ignores the parameters ns and partition. Each operation names its own (Consul's API, "Transactions").
    private TxnKvOperation WithScope(TxnKvOperation operation) => operation with
    {
        Namespace = options.Namespace.Length == 0 ? null : options.Namespace,
        Partition = options.Partition.Length == 0 ? null : options.Partition,
    };

    // If the ACL forbids an operation, Consul reports a conflict. MailProxy turns this conflict into ConsulFault.Denied, because a retry would not help.
    private static ConsulException Denied(ConsulReply reply, TxnError error, IReadOnlyList<TxnKvOperation> operations)
    {
        var operation = operations[Math.Clamp(error.OpIndex, 0, operations.Count - 1)];
        var policy = operation.Verb is "get" or "get-tree" or "check-index" or "check-session" ? "read" : "write";
        var rule = MissingRule.OfKey(operation.Key, policy);
        return new ConsulException(
            ConsulFault.Denied, $"{reply.What}: {operation.Key}: {PrintableText.Of(error.What)}; the token's policy needs {rule}", reply.Status);
    }
}
