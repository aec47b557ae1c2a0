using MailProxy.Store.Engine.Copies;

namespace MailProxy.Store.Pairs;

/// <summary>The standby's side of one connection: writes what the serving node sends, and acknowledges the data when they are durable.</summary>
internal sealed class StandbyFollower(StoreParts parts, StoreCopy copy, PairWire wire)
{
    private readonly List<NewLink> _links = [];

    /// <summary>True if this standby has all data, except for commit groups that are still in transit.</summary>
    public bool IsCaughtUp { get; private set; }

    /// <summary>Applies what the serving node sends, until the connection ends.</summary>
    /// <exception cref="StoreFaultException">This node's disk has failed.</exception>
    public void Run()
    {
        try
        {
            while (true)
            {
                Apply(wire.ReadFrame());
            }
        }
        catch (Exception error) when (PairWire.IsEnd(error))
        {
            return;
        }
        finally
        {
            wire.Dispose();
            ForgetLinks();
        }
    }

    private void Apply(PairFrame kind)
    {
        switch (kind)
        {
            case PairFrame.Content:
                _links.Add(new(wire.ReadNumber(), copy.Receive(wire.Input, (long)wire.ReadNumber()), 0));
                return;
            case PairFrame.Copy:
                _links.Add(new(wire.ReadNumber(), null, wire.ReadNumber()));
                return;
            case PairFrame.MovedDeleted:
                DeleteMovedFile(Encoding.UTF8.GetString(wire.ReadOctets()));
                return;
            case PairFrame.Group:
                var number = wire.ReadNumber();
                Answer(copy.Apply(_links, wire.ReadOctets()), PairFrame.Written, number);
                break;
            case PairFrame.Contents:
                Answer(copy.Add(_links), PairFrame.Done, 0);
                break;
            case PairFrame.Page:
                var (table, start, end) = ((StoreTable)wire.ReadNumber(), wire.ReadOctets(), wire.ReadOctets());
                Answer(copy.Apply(new TablePage(table, start, end.Length > 0 ? end : null, wire.ReadOctets())), PairFrame.Done, 0);
                break;
            case PairFrame.End:
                // Content that is still missing is requested again. The serving node may have skipped the earlier request, because it had not yet stored that
                // content itself.
                IsCaughtUp = copy.TryEnd();
                Answer([.. copy.Missing], PairFrame.Done, IsCaughtUp ? 1u : 0);
                break;
            default:
                throw new IOException("The serving node has sent an unknown frame.");
        }

        ForgetLinks();
    }

    // A file that stays is no reason to leave the store without a standby. The next catch-up tries again.
    private void DeleteMovedFile(string name)
    {
        try
        {
            parts.MovedAside.Delete(name);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            parts.Logger.LogWarning("This standby could not delete its copy of a set-aside file: {Problem}", error.Message);
        }
    }

    private void Answer(List<ulong> wanted, PairFrame kind, ulong number)
    {
        if (wanted.Count > 0 && IsCaughtUp)
        {
            throw new StoreFaultException("This standby lacks a message that it should have.");
        }

        if (wanted.Count > 0)
        {
            wire.Send(PairFrame.Wanted, writer => wanted.Prepend((ulong)wanted.Count).ToList().ForEach(writer.Write));
        }

        wire.Send(kind, writer => writer.Write(number));
    }

    private void ForgetLinks()
    {
        _links.ForEach(link => link.Draft?.Dispose());
        _links.Clear();
    }
}
