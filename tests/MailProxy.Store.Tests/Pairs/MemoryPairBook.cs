using MailProxy.Store.Pairs;

namespace MailProxy.Store.Tests.Pairs;

/// <summary>
/// One node's view of the pair's shared record. Like Consul, it writes by compare-and-set, and a write may succeed although its answer is lost.
/// </summary>
internal sealed class MemoryPairBook(MemoryPairBook.Pages pages) : IPairBook
{
    public bool IsAway { get; set; }

    /// <summary>The number of upcoming writes that take effect but lose their answers.</summary>
    public int AnswersToLose { get; set; }

    public Task<PairRecord?> ReadAsync(CancellationToken cancellationToken) => IsAway ? throw new IOException("away") : Task.FromResult(pages.Record);

    public Task<bool> TryWriteAsync(PairRecord record, CancellationToken cancellationToken)
    {
        lock (pages)
        {
            if (IsAway || record.Version != (pages.Record?.Version ?? 0))
            {
                return IsAway ? throw new IOException("away") : Task.FromResult(false);
            }

            pages.Record = record with { Version = ++pages.Index };
            return AnswersToLose-- > 0 ? throw new IOException("no answer") : Task.FromResult(true);
        }
    }

    internal sealed class Pages
    {
        public PairRecord? Record { get; set; }

        public ulong Index { get; set; }
    }
}
