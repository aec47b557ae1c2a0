using System.Buffers.Binary;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using MailProxy.Routing.Catalog;
using MailProxy.Routing.Consul;
using MailProxy.Routing.Rules;

namespace MailProxy.Benchmarks.Scale;

/// <summary>The proxies and commands of bench/scale. Reads one order from each line of input, and answers with one number when it is done.</summary>
internal static partial class ScaleRun
{
    public static async Task<int> RunAsync(string forProxies, string forCommands)
    {
        await using var cluster = new SimulatedCluster(new ConsulOptions { Address = forCommands });
        while (await Console.In.ReadLineAsync() is { } line)
        {
            Console.WriteLine(line.Split(' ') switch
            {
                ["proxies", var count] => await StartAsync(cluster, Number(count), forProxies),
                ["homes", var store, var users] => GiveHomes(cluster, store, Number(users)),
                ["slots", var store, var users] => FindInSlots(cluster, store, Number(users)),
                ["offline", var store] => await AwaitOfflineAsync(cluster, store),
                ["drain", var store, var moves] => await DrainAsync(cluster, store, Number(moves)),
                _ => throw new InvalidDataException($"Unknown order: {line}"),
            });
        }

        return 0;
    }

    private static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);

    // Returns the octets of memory that each proxy's routes take.
    private static async Task<long> StartAsync(SimulatedCluster cluster, int count, string consul)
    {
        var before = GC.GetTotalMemory(forceFullCollection: true);
        await cluster.AddProxiesAsync(count, new ConsulOptions { Address = consul });
        return (GC.GetTotalMemory(forceFullCollection: true) - before) / count;
    }

    private static long GiveHomes(SimulatedCluster cluster, string store, int users)
    {
        foreach (var user in Enumerable.Range(0, users).Select(Name))
        {
            cluster.Stores.Mail[user] = cluster.Directory.Homes[user] = store;
        }

        return users;
    }

    // Looks at the names of all users of the cluster, and keeps those whose slot is at the store.
    private static long FindInSlots(SimulatedCluster cluster, string store, int users)
    {
        var table = cluster.Proxies.Values.First().View.Slots!;
        var (isOurs, before) = (Enumerable.Range(0, table.Count).Select(slot => table.StoreOf(slot) == store).ToArray(), cluster.Stores.Mail.Count);
        Parallel.ForEach(System.Collections.Concurrent.Partitioner.Create(users, 2 * users), range =>
        {
            // SlotHash is several times slower than one reused hash, so it only confirms what is found.
            using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
            var (name, digest) = (Encoding.ASCII.GetBytes(Name(0)), new byte[SHA256.HashSizeInBytes]);
            for (var number = range.Item1; number < range.Item2; number++)
            {
                Scatter(number).TryFormat(name, out _, "x12", CultureInfo.InvariantCulture);
                hash.AppendData(name);
                hash.GetHashAndReset(digest);
                if (isOurs[BinaryPrimitives.ReadUInt32BigEndian(digest) % table.Count] && isOurs[SlotHash.SlotOf(Name(number), table.Count)])
                {
                    cluster.Stores.Mail[Name(number)] = store;
                }
            }
        });
        return cluster.Stores.Mail.Count - before;
    }

    private static string Name(int number) => string.Create(CultureInfo.InvariantCulture, $"{Scatter(number):x12}@example.org");

    // Gives names no common part beyond the domain, because gzip would shrink counted names more than real ones.
    private static ulong Scatter(int number) => (ulong)number * 0x9E3779B97F4A7C15 % (1UL << 48);

    private static async Task<long> AwaitOfflineAsync(SimulatedCluster cluster, string store)
    {
        while (cluster.Proxies.Values.Any(proxy => proxy.View.Stores[store].State != StoreState.Offline))
        {
            await Task.Delay(20);
        }

        return 0;
    }

    // Drains until this many users have moved. A batch of slots that has begun is moved whole. Returns the number of moves.
    private static async Task<long> DrainAsync(SimulatedCluster cluster, string store, int moves)
    {
        using var finish = new CancellationTokenSource();
        var (before, inBatches, isAhead) = (cluster.Stores.Moved, 0, false);
        cluster.Stores.Arrived = _ => !isAhead && cluster.Stores.Moved - before >= Math.Max(moves, inBatches) ? finish.CancelAsync() : Task.CompletedTask;
        await cluster.DrainAsync(
            store, [], line =>
            {
                if (Batch().Match(line) is { Success: true } batch)
                {
                    (inBatches, isAhead) = (inBatches + Number(batch.Groups[1].Value), batch.Groups[2].Value != "follow");
                }

                Console.Error.WriteLine(line.Length > 200 ? line[..200] : line);
            },
            finish.Token);
        return cluster.Stores.Moved - before;
    }

    [GeneratedRegex(@"; (\d+) users (follow|go ahead)")]
    private static partial Regex Batch();
}
