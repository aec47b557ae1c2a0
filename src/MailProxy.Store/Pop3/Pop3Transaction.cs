using System.Buffers.Text;

namespace MailProxy.Store.Pop3;

/// <summary>The commands of the TRANSACTION state (RFC 1939 5).</summary>
internal sealed class Pop3Transaction(Pop3Session session, Maildrop maildrop)
{
    // The number of octets of a message that are read and sent at a time.
    private const int PieceSize = 16 * 1024;

    // Long listings are sent in parts of this many octets, so that they do not fill the memory.
    private const int UnsentLimit = 32 * 1024;

    // TOP checks this many octets before it answers. Clients that ask for the header of each message must not make the store read all attachments.
    private const int TopOctets = 256 * 1024;

    public Maildrop Maildrop => maildrop;

    /// <summary>The number of messages that were sent completely.</summary>
    public int Retrieved { get; private set; }

    public ValueTask Stat() => session.Say(string.Create(CultureInfo.InvariantCulture, $"+OK {maildrop.Count} {maildrop.Octets}"));

    public ValueTask List(ReadOnlySequence<byte> argument) =>
        ListAsync(argument, $"+OK {maildrop.Count} messages ({maildrop.Octets} octets)",
            number => maildrop.SizeOf(number).ToString(CultureInfo.InvariantCulture));

    public ValueTask ListUniqueIds(ReadOnlySequence<byte> argument) => ListAsync(argument, "+OK", number => maildrop.UniqueIdOf(number, session.UidlFormat));

    public ValueTask Delete(ReadOnlySequence<byte> argument)
    {
        if (!TryFind(argument, out var number))
        {
            return NoSuchMessage();
        }

        maildrop.Delete(number);
        return session.Say(string.Create(CultureInfo.InvariantCulture, $"+OK Message {number} deleted."));
    }

    public ValueTask Reset()
    {
        maildrop.Reset();
        return session.Say("+OK");
    }

    public async ValueTask RetrieveAsync(ReadOnlySequence<byte> argument)
    {
        if (!TryFind(argument, out var number))
        {
            await NoSuchMessage();
        }
        else if (await SendAsync(number, string.Create(CultureInfo.InvariantCulture, $"+OK {maildrop.SizeOf(number)} octets"), null))
        {
            Retrieved++;
            maildrop.SetRetrieved(number);
        }
    }

    public async ValueTask TopAsync(ReadOnlySequence<byte> argument)
    {
        var space = argument.PositionOf((byte)' ');
        if (space is not { } end || !TryReadNumber(argument.Slice(argument.GetPosition(1, end)), out var lines))
        {
            await session.Say("-ERR TOP takes a message number and a number of lines.");
        }
        else if (!TryFind(argument.Slice(0, end), out var number))
        {
            await NoSuchMessage();
        }
        else
        {
            await SendAsync(number, "+OK", new TopFilter(lines));
        }
    }

    private static bool TryReadNumber(ReadOnlySequence<byte> text, out int number)
    {
        var octets = text.ToArray();
        return Utf8Parser.TryParse(octets, out number, out var read) && read == octets.Length
            && !octets.AsSpan().ContainsAnyExceptInRange((byte)'0', (byte)'9');
    }

    private bool TryFind(ReadOnlySequence<byte> argument, out int number) => TryReadNumber(argument, out number) && maildrop.Has(number);

    private ValueTask NoSuchMessage() => session.Say("-ERR No such message.");

    private async ValueTask ListAsync(ReadOnlySequence<byte> argument, string heading, Func<int, string> about)
    {
        if (!argument.IsEmpty)
        {
            await (TryFind(argument, out var one) ? session.Say(string.Create(CultureInfo.InvariantCulture, $"+OK {one} {about(one)}")) : NoSuchMessage());
            return;
        }

        await session.Say(heading);
        foreach (var number in maildrop.Numbers)
        {
            await session.Say(string.Create(CultureInfo.InvariantCulture, $"{number} {about(number)}"));
            if (session.Peer.Output.UnflushedBytes <= UnsentLimit)
            {
                continue;
            }

            // Other sessions share this thread, so the rest of a long list is written on the thread pool.
            await session.Peer.LeaveHomeAsync();
            if (!await session.Peer.FlushAsync())
            {
                session.End("client");
                return;
            }
        }

        await session.Say(".");
    }

    // Sends a response that contains a message. Returns true if the whole message was sent.
    private async ValueTask<bool> SendAsync(int number, string heading, TopFilter? filter)
    {
        await session.Peer.LeaveHomeAsync();
        Stream? content;
        try
        {
            // Once the answer has begun, only closing the connection could tell the client of damage.
            content = MessageContent.Checked(await maildrop.OpenContentAsync(number, CancellationToken.None), filter is null ? long.MaxValue : TopOctets);
        }
        catch (DamagedContentException damage)
        {
            maildrop.Report(number, damage, session.Logger);
            await session.Say("-ERR [SYS/PERM] This message is damaged on the server.");
            return false;
        }
        catch (Exception exception)
        {
            session.ReportFault(exception, "opening a message");
            await session.Say("-ERR [SYS/TEMP] The store failed, please try again later.");
            return false;
        }

        if (content is null)
        {
            await session.Say("-ERR [SYS/TEMP] This message was removed by another session.");
            return false;
        }

        await using (content)
        {
            await session.Say(heading);
            return await CopyAsync(content, filter);
        }
    }

    private async ValueTask<bool> CopyAsync(Stream content, TopFilter? filter)
    {
        var peer = session.Peer;
        var dots = new DotWriter();
        var piece = ArrayPool<byte>.Shared.Rent(PieceSize);
        try
        {
            while (filter is not { IsDone: true })
            {
                var read = await content.ReadAsync(piece.AsMemory(0, PieceSize));
                if (read == 0)
                {
                    break;
                }

                dots.Write(piece.AsSpan(0, filter?.Take(piece.AsSpan(0, read)) ?? read), peer.Output);
                peer.CountSent(read);
                if (!await peer.FlushAsync())
                {
                    session.End("client");
                    return false;
                }
            }

            dots.End(peer.Output);
            return true;
        }
        catch (Exception exception)
        {
            // The connection is closed without the final dot, so that the client does not take half a message for a complete one.
            session.ReportFault(exception, "reading a message");
            peer.Connection.Abort();
            session.End("store fault");
            return false;
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(piece);
        }
    }
}
