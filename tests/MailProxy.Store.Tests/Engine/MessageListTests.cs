using MailProxy.MoveApi;
using MailProxy.Store.Engine;
using MailProxy.Store.Engine.Database;
using MailProxy.Store.Engine.State;
using Xunit;

namespace MailProxy.Store.Tests.Engine;

public sealed class MessageListTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void A_list_behaves_like_a_sorted_dictionary_and_finds_its_changes(int seed)
    {
        var random = new Random(seed);
        var (list, model) = (MessageList.Empty, new SortedDictionary<uint, ulong>());
        for (var round = 1UL; round <= 150; round++)
        {
            var (earlier, known) = (list, new SortedDictionary<uint, ulong>(model));
            var (first, removes) = ((uint)random.Next(1, 3_000), random.Next(3) == 0);
            SortedDictionary<uint, StoredMessage?> changes = [];
            foreach (var uid in Enumerable.Range(0, random.Next(2) == 0 ? 3 : 600).Select(step => first + (uint)(round % 2 == 0 ? step : random.Next(3_000))))
            {
                changes[uid] = removes ? null : new StoredMessage(new(uid, round, MessageFlags.None, [], default, 1), uid);
                model[uid] = round;
                _ = removes && model.Remove(uid);
            }

            list = list.With(changes);

            List<uint> uids = [.. model.Keys], old = [.. known.Keys];
            AssertEqual(model.Select(pair => (pair.Key, pair.Value)), list.Select(message => (message.Uid, message.ModSeq)));
            AssertEqual(old, Enumerable.Range(0, earlier.Length).Select(index => earlier[index].Uid));
            Assert.Equal((uids.IndexOf(first), uids.Count(uid => uid < first)), (list.IndexOf(first), list.FirstAtLeast(first)));
            Assert.Equal(
                changes.Keys.Where(uid => known.GetValueOrDefault(uid) != model.GetValueOrDefault(uid))
                    .Select(uid => (uid, Math.Max(-1, old.BinarySearch(uid)), Math.Max(-1, uids.BinarySearch(uid)))),
                earlier.ChangesTo(list).Select(change => (change.Message.Entry.Uid, change.Before, change.After)));
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Single_deliveries_keep_their_order_in_few_chunks(int seed)
    {
        var random = new Random(seed);
        var (list, uids) = (MessageList.Empty, new List<uint>());
        for (var uid = 1u; uid <= 2_000; uid++)
        {
            var earlier = list;
            list = list.With([new(uid, new StoredMessage(new(uid, uid, MessageFlags.None, [], default, 1), uid))]);
            uids.Add(uid);
            Assert.Equal([(-1, uids.Count - 1)], earlier.ChangesTo(list).Select(change => (change.Before, change.After)));
            if (random.Next(50) == 0)
            {
                var gone = uids[random.Next(uids.Count)];
                list = list.With([new(gone, null)]);
                uids.Remove(gone);
            }

            AssertEqual(uids, list.Select(message => message.Uid));
        }

        Assert.InRange(list.Chunks.Length, 1, 30);
    }

    // Assert.Equal is slow for long lists, so it only describes a difference.
    private static void AssertEqual<T>(IEnumerable<T> expected, IEnumerable<T> actual)
    {
        if (!expected.SequenceEqual(actual))
        {
            Assert.Equal(expected, actual);
        }
    }
}
