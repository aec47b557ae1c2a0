namespace MailProxy.Moves.Ledger;

/// <summary>Retries requests for up to 30 s while Consul has no leader or does not answer. The election of a leader takes up to 17 s.</summary>
internal sealed class RetryingConsul(IConsulClient client, string prefix, TimeProvider time) : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    /// <exception cref="ConsulException">The address of Consul is not valid.</exception>
    public RetryingConsul(ConsulOptions options, TimeProvider time)
        : this(ConsulClients.Create(options, time), options.Prefix, time)
    {
    }

    /// <summary>The client that sends each request only once. Use this client inside <see cref="RunAsync{T}"/>, which retries failed requests.</summary>
    public IConsulClient Client => client;

    public ConsulKeys Keys { get; } = new(prefix);

    public TimeProvider Time => time;

    /// <summary>Returns the number of pins that the command has loaded.</summary>
    public Func<int> PinCount { get; set; } = () => 0;

    public static MoveException Refusal(ConsulException e) => e.Fault is ConsulFault.Denied
        ? new MoveException($"Consul does not permit this: {e.Message}. The rights that the token needs: docs/moving-users.md, Rights.", e)
        : new MoveException($"Consul: {e.Message}", e);

    /// <summary>Sends a request, and retries it after temporary errors. The request must be idempotent, because Consul may receive it twice.</summary>
    /// <exception cref="MoveException">Consul refused the request, or did not answer for half a minute.</exception>
    public async Task<T> RunAsync<T>(Func<Task<T>> ask, CancellationToken cancellationToken)
    {
        var started = time.GetTimestamp();
        while (true)
        {
            try
            {
                return await ask();
            }
            catch (ConsulException e) when (e.Fault is ConsulFault.Denied or ConsulFault.Permanent || time.GetElapsedTime(started) > Patience)
            {
                throw Refusal(e);
            }
            catch (ConsulException)
            {
                await Task.Delay(Pause, time, cancellationToken);
            }
        }
    }

    public Task RunAsync(Func<Task> ask, CancellationToken cancellationToken) => RunAsync(
        async () =>
        {
            await ask();
            return true;
        },
        cancellationToken);

    public async Task<KvPair?> GetAsync(string key, CancellationToken cancellationToken) =>
        (await RunAsync(() => client.Kv.GetAsync(key, default, cancellationToken), cancellationToken)).Value;

    /// <summary>Reads all keys in a folder. The folder's name must end with a slash.</summary>
    public async Task<IReadOnlyList<KvPair>> ListAsync(string folder, CancellationToken cancellationToken) =>
        (await RunAsync(() => client.Kv.ListAsync(folder, default, cancellationToken), cancellationToken)).Value;

    /// <summary>Finds out whether the token may write a key, by a write with an index that no key has.</summary>
    /// <exception cref="MoveException">It may not. The message names the rule.</exception>
    public async Task RequireRightAsync(string folder, string name, CancellationToken stop)
    {
        try
        {
            await RunAsync(() => client.Txn.ApplyAsync([new() { Verb = "cas", Key = folder + name, Value = [], Index = long.MaxValue }], stop), stop);
        }
        catch (MoveException refusal) when (refusal.InnerException is ConsulException { Fault: ConsulFault.Denied } denied)
        {
            throw new MoveException($"The Consul token lacks the rule key_prefix \"{folder}\" {{ policy = \"write\" }}. Nothing was changed.", denied);
        }
    }

    /// <summary>Call this after writing a pin. Proxies that watch the pins in parts else take a minute to find one that begins like no other.</summary>
    public async Task AnnouncePinAsync(string user, CancellationToken stop)
    {
        if (PinCount() < Routing.ProxyPins.Announced)
        {
            return;
        }

        try
        {
            await RingAsync(Keys.PinBell(user), user, stop);
        }
        catch (ConsulException)
        {
            // The pin is written, and nothing safe depends on how soon it applies.
            return;
        }
    }

    /// <summary>Writes one of <see cref="ConsulKeys.PinBells"/>, once. Its value begins with a random word, because Consul ignores an equal value.</summary>
    public Task RingAsync(string bell, string text, CancellationToken stop) =>
        client.Kv.PutAsync(bell, System.Text.Encoding.UTF8.GetBytes($"{Guid.NewGuid():N} {text}"), stop);

    public void Dispose() => client.Dispose();
}
