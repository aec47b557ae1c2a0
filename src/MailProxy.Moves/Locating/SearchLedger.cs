namespace MailProxy.Moves.Locating;

/// <summary>Keeps the result of the last search in Consul, for <c>status</c>. It is never a reason to change a route or mail.</summary>
internal sealed class SearchLedger(RetryingConsul consul)
{
    /// <summary>Returns null if no proxy has seen Consul go back in time.</summary>
    public async Task<Rewind?> ReadRewindAsync(CancellationToken stop)
    {
        if (await consul.GetAsync(consul.Keys.Rewound, stop) is not { } pair)
        {
            return null;
        }

        var isTime = DateTimeOffset.TryParse(Encoding.ASCII.GetString(pair.Value ?? []), CultureInfo.InvariantCulture, out var time);
        return new(pair.ModifyIndex, isTime ? time : null);
    }

    /// <summary>Returns null if a search has begun since the last such report.</summary>
    public async Task<Rewind?> ReadUnansweredRewindAsync(CancellationToken stop) =>
        await ReadRewindAsync(stop) is { } rewind && rewind.Index != (await ReadAsync(stop))?.Rewind ? rewind : null;

    public async Task<SearchRecord?> ReadAsync(CancellationToken stop)
    {
        if (await consul.GetAsync(consul.Keys.Search, stop) is { } pair
            && OperatorText.TryRead(pair.Value, out var text, out _)
            && OperatorText.TryReadJson(text, MovesJson.Default.SearchRecordArray, out var value, out _)
            && value is [{ Result: { FirstWrong: not null, Gaps: not null } } record])
        {
            return record;
        }

        return null;
    }

    /// <summary>A search that a store did not answer neither ends the request for one, nor replaces worse findings.</summary>
    public async Task WriteAsync(SearchEnd end, CancellationToken stop)
    {
        var last = await ReadAsync(stop);
        if (end.HasSilentStore && last?.Result.Wrong > end.Wrong)
        {
            return;
        }

        // The value is an array, because every version takes an object in this folder for a plan.
        SearchRecord[] record = [new(end with { Gaps = [.. end.Gaps.Take(10)] }, end.HasSilentStore ? last?.Rewind ?? 0 : end.Rewind)];
        var value = JsonSerializer.SerializeToUtf8Bytes(record, MovesJson.Default.SearchRecordArray);
        await consul.RunAsync(() => consul.Client.Kv.PutAsync(consul.Keys.Search, value, stop), stop);
    }
}

/// <param name="Rewind">The <see cref="Locating.Rewind.Index"/> that this search has answered, or 0.</param>
internal sealed record SearchRecord(SearchEnd Result, ulong Rewind);

/// <summary>A proxy's report that Consul has gone back in time.</summary>
/// <param name="Index">Consul's index of the report, which tells it from an earlier one.</param>
internal sealed record Rewind(ulong Index, DateTimeOffset? Time);
