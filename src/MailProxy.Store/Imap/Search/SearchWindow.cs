using System.Collections;
using System.Collections.Concurrent;

namespace MailProxy.Store.Imap.Search;

/// <summary>
/// A batch of messages that are searched together. When the search first needs an envelope, the envelopes of the whole batch are read at once.
/// </summary>
internal sealed class SearchWindow(SelectedMailbox selected, int[] indexes)
{
    private const int Length = 2_048;

    // A search of at least this many messages uses several threads. It uses at most four, so that a large machine has processors left for other users.
    private const int LargeSearch = 50_000;
    private const int MostThreads = 4;

    private readonly Dictionary<Func<ReadOnlySpan<byte>, bool>, BitArray> _results = new(ReferenceEqualityComparer.Instance);

    public SelectedMailbox Selected => selected;

    public int[] Indexes => indexes;

    /// <summary>Returns the indexes of all messages that match, in ascending order.</summary>
    public static async ValueTask<List<int>> FindAsync(ImapSession session, SearchKey key)
    {
        var count = session.Selected!.Count;
        if (count < LargeSearch || key.Cost == 0)
        {
            return await FindAsync(session, key, Enumerable.Range(0, count));
        }

        var threads = Math.Min(Environment.ProcessorCount, MostThreads);
        var share = (count / threads) + 1;
        ConcurrentBag<uint> damaged = [];
        var found = await Task.WhenAll(Enumerable.Range(0, threads).Select(thread =>
            Task.Run(() => FindAsync(session, key, Enumerable.Range(thread * share, Math.Min(share, count - (thread * share))), damaged).AsTask())));
        return Finish(session, [.. found.SelectMany(part => part)], damaged);
    }

    /// <summary>Tests only the messages at the given indexes. Returns the indexes of the messages that match.</summary>
    public static async ValueTask<List<int>> FindAsync(ImapSession session, SearchKey key, IEnumerable<int> indexes)
    {
        ConcurrentBag<uint> damaged = [];
        return Finish(session, await FindAsync(session, key, indexes, damaged), damaged);
    }

    /// <summary>Names the messages that could not be read, in an untagged warning (RFC 9051 7.1.2). The command still succeeds with the others.</summary>
    private static List<int> Finish(ImapSession session, List<int> found, ConcurrentBag<uint> damaged)
    {
        session.Client.Write(damaged.IsEmpty ? "" : $"* NO {ImapReply.Corruption(damaged)}\r\n");
        return found;
    }

    private static async ValueTask<List<int>> FindAsync(ImapSession session, SearchKey key, IEnumerable<int> indexes, ConcurrentBag<uint> damaged)
    {
        List<int> found = [];
        foreach (var window in Split(session, indexes))
        {
            await using var target = new SearchTarget(window, session.Client.Disconnected);
            for (var position = 0; position < window.Indexes.Length; position++)
            {
                await target.MoveToAsync(position);
                try
                {
                    if (await key.TestAsync(target))
                    {
                        found.Add(window.Indexes[position]);
                    }
                }
                catch (DamagedContentException damage)
                {
                    // The message matches nothing, not even a negated condition: clients delete what a search finds.
                    damage.Report(session.Logger, session.Mail!.User, window.Selected.Mailbox.Name, target.Entry.Uid);
                    damaged.Add(target.Entry.Uid);
                }
            }
        }

        return found;
    }

    public static IEnumerable<SearchWindow> Split(ImapSession session, IEnumerable<int> indexes) => indexes.Chunk(Length).Select(some =>
    {
        session.Client.Disconnected.ThrowIfCancellationRequested();
        return new SearchWindow(session.Selected!, some);
    });

    /// <summary>Calls a function with each message's position and envelope. Messages that are gone are left out.</summary>
    public void ReadEnvelopes(Action<int, ReadOnlySpan<byte>> each)
    {
        if (selected.Mailbox.ReadEnvelopes(selected.Messages, indexes, each) < indexes.Length)
        {
            selected.HasMissedMessage = true;
        }
    }

    public bool Test(Func<ReadOnlySpan<byte>, bool> test, int position) => (_results.GetValueOrDefault(test) ?? TestAll(test))[position];

    private BitArray TestAll(Func<ReadOnlySpan<byte>, bool> test)
    {
        var results = _results[test] = new(indexes.Length);
        ReadEnvelopes((position, envelope) => results[position] = test(envelope));
        return results;
    }
}
