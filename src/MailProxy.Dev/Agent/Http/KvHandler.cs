using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Http;

namespace MailProxy.Dev.Agent.Http;

internal sealed partial class KvHandler(AgentState state, bool refusesSpecialKeys, TimeProvider time) : IAgentEndpoint
{
    // The maximum number of keys that the embedded agent stores. For the recommended limit in a real Consul cluster, see docs/routing.md.
    private const int MaxKeys = 100_000;

    private static readonly string[] Conditions = ["cas", "acquire", "release"];

    public string Path => "/v1/kv/";

    public Task<AgentReply> AnswerAsync(AgentRequest request) => request.Method switch
    {
        _ when refusesSpecialKeys && !PlainKey().IsMatch(request.Rest) =>
            Task.FromResult(AgentReply.Failure($"invalid key name, keys should respect the \"{PlainKey()}\" format")),
        var m when HttpMethods.IsGet(m) => request.Has("keys") ? KeysAsync(request) : GetAsync(request),
        var m when HttpMethods.IsPut(m) => PutAsync(request),
        var m when HttpMethods.IsDelete(m) => DeleteAsync(request),
        _ => Task.FromResult(AgentReply.MethodNotAllowed(request.Method)),
    };

    [GeneratedRegex("""^[a-zA-Z0-9,_./\-?&=]+$""")]
    private static partial Regex PlainKey();

    // For a missing key, Consul returns the index of the last write to any key. So a write to any key wakes the blocking queries for missing keys.
    private async Task<AgentReply> GetAsync(AgentRequest request)
    {
        if (request.Blocking(out var blocking) is { } error)
        {
            return error;
        }

        var key = request.Rest;
        if (request.Has("recurse"))
        {
            var (entries, listIndex, isFiltered) = await ListAsync(request, blocking);
            var listed = entries.Count == 0 ? AgentReply.Empty(404, listIndex) : AgentReply.Json([.. entries], ConsulJson.Default.ListKvPair, listIndex);
            return listed with { IsFiltered = isFiltered };
        }

        if (key.Length == 0)
        {
            return AgentReply.Text(400, "Missing key name");
        }

        if (!request.Token.MayRead("key", key))
        {
            return AgentReply.Denied(request.Token, "key", "read", key);
        }

        var isMissing = false;
        var (entry, index) = await state.ReadAsync(
            s =>
            {
                var answer = s.Kv.Get(key);
                isMissing = answer.Entry is null;
                return answer;
            },
            t => t.Kind == TopicKind.Key && (isMissing || t.Name == key), blocking, request.Gone);
        return entry is null ? AgentReply.Empty(404, index)
            : request.Has("raw") ? AgentReply.Raw(entry.Value ?? [], index)
            : AgentReply.Json([entry], ConsulJson.Default.ListKvPair, index);
    }

    private async Task<AgentReply> KeysAsync(AgentRequest request)
    {
        if (request.Blocking(out var blocking) is { } error)
        {
            return error;
        }

        var (entries, index, isFiltered) = await ListAsync(request, blocking);
        var keys = entries.Select(e => e.Key);
        if (request.Text("separator") is { Length: > 0 } separator)
        {
            keys = keys.Select(k => CutAfter(k, request.Rest.Length, separator)).Distinct();
        }

        return (entries.Count == 0
            ? AgentReply.Empty(404, index) : AgentReply.Json([.. keys], ConsulJson.Default.ListString, index)) with
        { IsFiltered = isFiltered };
    }

    // The answer leaves out keys that the token has no right to read. A change of such a hidden key still raises the answer's index.
    private async Task<(List<KvPair> Entries, ulong Index, bool IsFiltered)> ListAsync(AgentRequest request, BlockingQuery blocking)
    {
        var prefix = request.Rest;
        var isEmpty = false;
        var (all, index) = await state.ReadAsync(
            s =>
            {
                var answer = s.Kv.List(prefix);
                isEmpty = answer.Entries.Count == 0;
                return answer;
            },
            t => t.Kind == TopicKind.Key && (isEmpty || KvTable.Begins(t.Name, prefix)), blocking, request.Gone);
        List<KvPair> shown = [.. all.Where(e => request.Token.MayRead("key", e.Key))];
        return (shown, index, shown.Count != all.Count);
    }

    private static string CutAfter(string key, int from, string separator)
    {
        var at = key.IndexOf(separator, from, StringComparison.Ordinal);
        return at < 0 ? key : key[..(at + separator.Length)];
    }

    private async Task<AgentReply> PutAsync(AgentRequest request)
    {
        if (request.Rest.Length == 0)
        {
            return AgentReply.Text(400, "Missing key name");
        }

        if (Conditions.Where(request.Has).ToList() is { Count: > 1 } conflicting)
        {
            return AgentReply.Text(400, $"Conflicting flags: {string.Join(", ", conflicting)}");
        }

        if (!request.TryNumber("flags", out var flags))
        {
            return AgentReply.Text(400, "Invalid flags");
        }

        if (!request.TryNumber("cas", out var cas))
        {
            return AgentReply.Text(400, "Invalid cas index");
        }

        if (!request.Token.MayWrite("key", request.Rest))
        {
            return AgentReply.Denied(request.Token, "key", "write", request.Rest);
        }

        if (await request.BodyAsync() is not { } body)
        {
            return AgentReply.TooLarge(request.Context.Request.ContentLength ?? AgentRequest.MaxBody + 1);
        }

        var entry = new KvPair { Key = request.Rest, Value = body.Length == 0 ? null : body, Flags = flags ?? 0 };
        var (done, error) = state.Change(s => Write(s, entry, cas, request.Text("acquire"), request.Text("release")));
        if (error is not null)
        {
            return error;
        }

        // The client gets its answer only after the write is on disk.
        await state.PersistAsync(request.Gone);
        return AgentReply.Truth(done);
    }

    private (ClusterState Next, (bool Done, AgentReply? Error) Result) Write(ClusterState before, KvPair entry, ulong? cas, string? acquire, string? release)
    {
        if (before.Kv.Entries.Count >= MaxKeys && !before.Kv.Entries.ContainsKey(entry.Key))
        {
            return (before, (false, AgentReply.Failure($"the embedded agent supports at most {MaxKeys} keys")));
        }

        if ((acquire ?? release) is { } session && !before.Sessions.ContainsKey(session))
        {
            return (before, (false, AgentReply.Failure($"invalid session \"{session}\"")));
        }

        var (next, done) = (cas, acquire, release) switch
        {
            ({ } index, _, _) => KvWrites.Cas(before, entry, index),
            (_, { } holder, _) => KvWrites.Acquire(before, entry, holder, time.GetUtcNow()),
            (_, _, { } holder) => KvWrites.Release(before, entry, holder),
            _ => KvWrites.Set(before, entry),
        };
        return (next, (done, null));
    }

    private async Task<AgentReply> DeleteAsync(AgentRequest request)
    {
        var key = request.Rest;
        if (!request.TryNumber("cas", out var cas))
        {
            return AgentReply.Text(400, "Invalid cas index");
        }

        if (request.Has("recurse") && cas is not null)
        {
            return AgentReply.Text(400, "Conflicting flags: recurse, cas");
        }

        if (key.Length == 0 && !request.Has("recurse"))
        {
            return AgentReply.Text(400, "Missing key name");
        }

        if (!(request.Has("recurse") ? request.Token.MayWriteTree(key) : request.Token.MayWrite("key", key)))
        {
            return AgentReply.Denied(request.Token, "key", "write", key);
        }

        var done = state.Change(s => request.Has("recurse") ? (KvWrites.DeleteTree(s, key), true)
            : cas is { } index ? KvWrites.DeleteCas(s, key, index)
            : (KvWrites.Delete(s, key), true));
        await state.PersistAsync(request.Gone);
        return AgentReply.Truth(done);
    }
}
