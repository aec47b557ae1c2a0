namespace MailProxy.Routing.Consul.Client;

/// <summary>
/// Consul's HTTP endpoint <c>/v1/kv</c>. Some releases of Consul refuse certain keys in a URL (see <see cref="ConsulKey.IsPlain"/>). For these keys, this class
/// uses transactions.
/// </summary>
internal sealed class KvEndpoint(ConsulHttp http, TxnEndpoint txn) : IConsulKv
{
    // Consul refuses values above this size with status 413.
    private const int MaxValueBytes = 512 * 1024;

    public async Task<ConsulAnswer<KvPair?>> GetAsync(string key, ConsulQuery query, CancellationToken cancellationToken)
    {
        // A key with special characters is read in a transaction. But a transaction cannot wait for a change, so a query that waits (Index above 0) always uses
        // the URL.
        if (!ConsulKey.IsPlain(key) && query.Index == 0)
        {
            return await GetByTxnAsync(key, query.Consistent, cancellationToken);
        }

        var reply = await http.ReadAsync(Path(key), "", query, cancellationToken);
        var found = reply.RequireOrNotFound()?.Json(ConsulJson.Default.ListKvPair).FirstOrDefault();
        return new ConsulAnswer<KvPair?>(found, reply.Index, found is not null, reply.KnownLeader);
    }

    public async Task<ConsulAnswer<IReadOnlyList<KvPair>>> ListAsync(string prefix, ConsulQuery query, CancellationToken cancellationToken)
    {
        var reply = await http.ReadAsync(Path(Folder(prefix)), "recurse", query, cancellationToken);
        var found = reply.RequireOrNotFound()?.Json(ConsulJson.Default.ListKvPair);
        return new ConsulAnswer<IReadOnlyList<KvPair>>(found ?? [], reply.Index, found is not null, reply.KnownLeader) { IsFiltered = reply.IsFiltered };
    }

    public async Task<ConsulAnswer<IReadOnlyList<string>>> KeysAsync(string prefix, ConsulQuery query, CancellationToken cancellationToken)
    {
        var reply = await http.ReadAsync(Path(Folder(prefix)), "keys", query, cancellationToken);
        var found = reply.RequireOrNotFound()?.Json(ConsulJson.Default.ListString);
        return new ConsulAnswer<IReadOnlyList<string>>(found ?? [], reply.Index, found is not null, reply.KnownLeader) { IsFiltered = reply.IsFiltered };
    }

    public async Task<ConsulAnswer<bool>> LookAtFolderAsync(string prefix, CancellationToken cancellationToken)
    {
        // Without the last slash, the separator folds all keys of the folder into one name.
        var reply = await http.ReadAsync(Path(Folder(prefix)[..^1]), "keys&separator=/", default, cancellationToken);
        var hasKeys = reply.RequireOrNotFound()?.Json(ConsulJson.Default.ListString).Contains(prefix) == true;
        return new ConsulAnswer<bool>(hasKeys, reply.Index, hasKeys, reply.KnownLeader) { IsFiltered = reply.IsFiltered };
    }

    public async Task<ConsulAnswer<IReadOnlyList<KvPair>>> ReadPartAsync(
        string folder, string beginning, PartRead what, ConsulQuery query, CancellationToken stop)
    {
        var escaped = string.Concat(beginning.Select(octet => char.IsAsciiLetterOrDigit(octet) ? $"{octet}" : $"%{(int)octet:X2}"));
        var flags = what switch { PartRead.Pairs => "recurse", PartRead.Index => "keys", _ => "" };
        var reply = await http.ReadAsync(Path(Folder(folder)) + escaped, flags, query with { IsIndexOnly = what == PartRead.Index }, stop);
        var found = reply.RequireOrNotFound();
        var pairs = what == PartRead.Index ? null : found?.Json(ConsulJson.Default.ListKvPair);
        return new(pairs ?? [], reply.Index, found is not null, reply.KnownLeader) { IsFiltered = reply.IsFiltered };
    }

    public async Task PutAsync(string key, ReadOnlyMemory<byte> value, CancellationToken cancellationToken)
    {
        if (!await WriteAsync(new TxnKvOperation { Verb = "set", Key = key }, "", value, cancellationToken))
        {
            throw new ConsulException(ConsulFault.Temporary, $"PUT {key}: Consul answered false to a plain write");
        }
    }

    public Task<bool> CasAsync(string key, ReadOnlyMemory<byte> value, ulong modifyIndex, CancellationToken cancellationToken) =>
        WriteAsync(new TxnKvOperation { Verb = "cas", Key = key, Index = modifyIndex }, Cas(modifyIndex), value, cancellationToken);

    public Task<bool> AcquireAsync(string key, ReadOnlyMemory<byte> value, string session, CancellationToken cancellationToken) =>
        WriteAsync(new TxnKvOperation { Verb = "lock", Key = key, Session = session }, "acquire=" + Uri.EscapeDataString(session), value, cancellationToken);

    public Task<bool> ReleaseAsync(string key, ReadOnlyMemory<byte> value, string session, CancellationToken cancellationToken) =>
        WriteAsync(new TxnKvOperation { Verb = "unlock", Key = key, Session = session }, "release=" + Uri.EscapeDataString(session), value, cancellationToken);

    public async Task DeleteAsync(string key, CancellationToken cancellationToken)
    {
        if (ConsulKey.IsPlain(key))
        {
            (await http.SendAsync(HttpMethod.Delete, Path(key), "", null, cancellationToken)).Require();
            return;
        }

        RequireApplied(key, await txn.ApplyAsync([new TxnKvOperation { Verb = "delete", Key = key }], cancellationToken));
    }

    public async Task<bool> DeleteCasAsync(string key, ulong modifyIndex, CancellationToken cancellationToken) => ConsulKey.IsPlain(key)
        ? (await http.SendAsync(HttpMethod.Delete, Path(key), Cas(modifyIndex), null, cancellationToken)).Truth()
        : await AppliesAsync(new TxnKvOperation { Verb = "delete-cas", Key = key, Index = modifyIndex }, cancellationToken);

    public async Task DeleteTreeAsync(string prefix, CancellationToken cancellationToken) =>
        (await http.SendAsync(HttpMethod.Delete, Path(Folder(prefix)), "recurse", null, cancellationToken)).Require();

    private static string Path(string key) => "kv/" + ConsulKey.Escape(key);

    private static string Cas(ulong modifyIndex) => string.Create(CultureInfo.InvariantCulture, $"cas={modifyIndex}");

    // Without a slash at its end, the prefix "users/bob" would also match the key "users/bobby".
    private static string Folder(string prefix) =>
        prefix.EndsWith('/') ? prefix : throw new ArgumentException($"the prefix '{prefix}' must end with a slash", nameof(prefix));

    // For an operation without a condition. Its failure says nothing about the key.
    private static void RequireApplied(string key, TxnAnswer answer)
    {
        if (answer.Errors is [var error, ..])
        {
            throw new ConsulException(ConsulFault.Temporary, $"{PrintableText.Of(key)}: {PrintableText.Of(error.What)}");
        }
    }

    private async Task<ConsulAnswer<KvPair?>> GetByTxnAsync(string key, bool isConsistent, CancellationToken cancellationToken)
    {
        // The verb "get" is not used here: it fails for a missing key, and its error text differs between Consul releases. "get-tree" matches by prefix, so its
        // answer may also contain longer keys.
        var answer = await txn.ApplyAsync([new TxnKvOperation { Verb = "get-tree", Key = key }], isConsistent, cancellationToken);
        RequireApplied(key, answer);
        var found = answer.Results?.Select(r => r.Kv).FirstOrDefault(p => p.Key == key);
        if (found is null)
        {
            // The key may exist although "get-tree" did not return it, because "get-tree" silently leaves out keys that the token may not read. "check-index"
            // tells a hidden key from a missing one: it throws if the token lacks the right.
            await AppliesAsync(new TxnKvOperation { Verb = "check-index", Key = key }, cancellationToken);
        }

        return new ConsulAnswer<KvPair?>(found, found?.ModifyIndex ?? 0, found is not null);
    }

    private async Task<bool> WriteAsync(TxnKvOperation operation, string parameters, ReadOnlyMemory<byte> value, CancellationToken cancellationToken)
    {
        if (value.Length > MaxValueBytes)
        {
            throw new ArgumentException($"the value of {operation.Key} has {value.Length} bytes; Consul takes {MaxValueBytes}", nameof(value));
        }

        return ConsulKey.IsPlain(operation.Key)
            ? (await http.SendAsync(HttpMethod.Put, Path(operation.Key), parameters, value, cancellationToken)).Truth()
            : await AppliesAsync(operation with { Value = value.ToArray() }, cancellationToken);
    }

    // Returns false if the operation's condition was not met.
    private async Task<bool> AppliesAsync(TxnKvOperation operation, CancellationToken cancellationToken) =>
        (await txn.ApplyAsync([operation], cancellationToken)).Errors is null or { Count: 0 };
}
