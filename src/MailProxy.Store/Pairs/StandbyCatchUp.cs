using System.Collections.Concurrent;
using MailProxy.Store.Engine.Copies;

namespace MailProxy.Store.Pairs;

/// <summary>
/// Brings a standby up to date while the store serves users. The standby gets all database rows, and the message content that it lacks. Meanwhile,
/// <see cref="StandbyFeed"/> sends new changes. The rows are read page by page on the committer's thread, so that pages and new changes reach the standby in
/// the right order.
/// </summary>
internal sealed class StandbyCatchUp(StoreParts parts, StandbyFeed feed, PairWire wire)
{
    // Message content is sent in batches, and the standby writes each batch with one sync. These constants limit a batch's number of messages and its
    // approximate size in octets. The serving node's own changes wait while a batch is sent.
    private const int LinksTogether = 64;
    private const int OctetsTogether = 1 << 20;

    private readonly CopySource _source = new(parts);
    private readonly ConcurrentQueue<ulong> _wanted = [];
    private readonly HashSet<ulong> _damaged = [];
    private readonly WorkQueue<bool> _answers = new();

    /// <summary>Reads what the standby sends, until the connection ends.</summary>
    public void Listen()
    {
        try
        {
            while (true)
            {
                var (kind, number) = (wire.ReadFrame(), wire.ReadNumber());
                if (kind == PairFrame.Written)
                {
                    feed.NoteWritten(number);
                }
                else if (kind == PairFrame.Done)
                {
                    _answers.TryAdd(number == 1);
                }

                for (; kind == PairFrame.Wanted && number > 0; number--)
                {
                    _wanted.Enqueue(wire.ReadNumber());
                }
            }
        }
        catch (Exception error) when (PairWire.IsEnd(error))
        {
            wire.Dispose();
            _answers.Complete();
        }
    }

    /// <summary>
    /// Runs the catch-up. Returns true when the standby has everything. From then on, every commit waits for the standby. Returns false if the connection has
    /// ended.
    /// </summary>
    /// <exception cref="IOException">A message cannot be read, or the connection has ended.</exception>
    /// <exception cref="StoreFaultException">The store accepts no changes.</exception>
    public bool Run()
    {
        parts.Committer.Commit(_ => feed.Attach(wire));
        while (TrySendPage())
        {
            ReadAnswer();
            SendWanted();
        }

        for (wire.Send(PairFrame.End); !ReadAnswer(); wire.Send(PairFrame.End))
        {
            SendWanted();
        }

        NameDamaged();
        return feed.Require(wire);
    }

    private bool TrySendPage()
    {
        TablePage? page = null;
        parts.Committer.Commit(_ =>
        {
            if ((page = _source.NextPage()) is not null)
            {
                wire.Send(PairFrame.Page, writer =>
                {
                    writer.Write((ulong)page.Table);
                    Array.ForEach([page.Start, page.End ?? [], page.Rows], octets => PairWire.Write(writer, octets));
                });
            }
        });
        return page is not null;
    }

    private void SendWanted()
    {
        while (!_wanted.IsEmpty)
        {
            List<(ulong Link, Stream Content, ulong? Equal)> links = [];
            try
            {
                while (links.Count < LinksTogether && links.Sum(one => one.Content.Length) < OctetsTogether && _wanted.TryDequeue(out var link))
                {
                    if (Open(link) is { } content)
                    {
                        links.Add((link, content, null));
                        links[^1] = (link, content, _source.FindEqual(link, content));
                    }
                }

                wire.Send(PairFrame.Heartbeat, writer =>
                {
                    links.ForEach(one => StandbyFeed.WriteLink(writer, one.Link, one.Equal is null ? one.Content : null, one.Equal ?? 0));
                    writer.Write((byte)PairFrame.Contents);
                });
            }
            finally
            {
                links.ForEach(one => one.Content.Dispose());
            }

            ReadAnswer();
        }
    }

    // A damaged message is sent without content. StoreCopy.Add says what the standby makes of that.
    private Stream? Open(ulong link)
    {
        try
        {
            return _source.Open(link);
        }
        catch (DamagedContentException)
        {
            _damaged.Add(link);
            return new MemoryStream();
        }
    }

    private void NameDamaged()
    {
        foreach (var message in _damaged.Count == 0 ? [] : new StoreVerify(parts, records: false).Messages(_damaged).OfType<DamagedItem>())
        {
            parts.Logger.LogError(
                "The standby has not got a damaged message. To put it back from a backup, run mailproxy store repair BACKUP. {Message}", message);
        }
    }

    private bool ReadAnswer() => _answers.Take(out var isComplete) ? isComplete : throw new IOException("The connection has ended.");
}
