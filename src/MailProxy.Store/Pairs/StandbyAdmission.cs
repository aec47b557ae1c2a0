namespace MailProxy.Store.Pairs;

/// <summary>The serving node's side of what comes before a catch-up. It answers <see cref="StandbyJoin"/>.</summary>
internal sealed class StandbyAdmission(StoreParts parts, PairWire wire, PairHello standby, StandbyDeletions deletions)
{
    private readonly List<string> _offered = [];

    private SetAside Aside => parts.SetAside;

    public static byte[] DigestOf(byte[] value) => SHA256.HashData(value)[..16];

    /// <summary>Returns true when the catch-up may begin, or false if an operator must choose between the two nodes. The call blocks.</summary>
    /// <exception cref="IOException">The connection has ended.</exception>
    public bool Run()
    {
        while (true)
        {
            switch (wire.ReadFrame())
            {
                case PairFrame.Survey:
                    AnswerSurvey(wire.ReadOctets());
                    break;
                case PairFrame.Offer:
                    var name = ReadName();
                    var answer = File.Exists(Path.Combine(Aside.Folder, name)) ? OfferAnswer.Waiting
                        : File.Exists(Path.Combine(Aside.Kept, name)) ? OfferAnswer.PutBack : OfferAnswer.Wanted;
                    wire.Send(PairFrame.Offer, writer => writer.Write((ulong)answer));
                    break;
                case PairFrame.File:
                    parts.Logger.LogError(
                        "The standby {Standby} had changes that this node lacks. They are set aside in {File}. Run mailproxy store repair to put them back",
                        standby.Name, Aside.Write(Path.Combine(Aside.Folder, ReadName()), Receive));
                    break;
                case PairFrame.MovedOffer:
                    AnswerMovedOffer(ReadName());
                    break;
                case PairFrame.MovedFile:
                    parts.MovedAside.Receive(ReadName(), Receive);
                    break;
                case PairFrame.Ready:
                    if (wire.ReadNumber() != 1)
                    {
                        return false;
                    }

                    deletions.Attach(wire, _offered);
                    return true;
                default:
                    throw new IOException("The standby has sent an unknown frame.");
            }
        }
    }

    private string ReadName() =>
        Encoding.UTF8.GetString(wire.ReadOctets()) is [not '.', ..] and var name && name == Path.GetFileName(name) && !name.Any(char.IsControl)
        ? name : throw new IOException("The standby has sent a file name that is not valid.");

    private void AnswerMovedOffer(string name)
    {
        _offered.Add(name);
        var isKnown = File.Exists(Path.Combine(Aside.Moves, name)) || deletions.Contains(name);
        wire.Send(PairFrame.Offer, writer => writer.Write((ulong)(isKnown ? OfferAnswer.Waiting : OfferAnswer.Wanted)));
    }

    private void Receive(Stream file)
    {
        var buffer = new byte[64 * 1024];
        for (var left = (long)wire.ReadNumber(); left > 0; left -= buffer.Length)
        {
            var some = buffer.AsSpan(0, (int)Math.Min(left, buffer.Length));
            wire.Input.ReadExactly(some);
            file.Write(some);
        }
    }

    private void AnswerSurvey(byte[] rows)
    {
        using var lacking = new StoreBatch();
        foreach (var row in new StoreBatch.BatchReader(rows))
        {
            if (parts.Database.Get(row.Table, row.Key.ToArray()) is not { } own || !row.Value.SequenceEqual(DigestOf(own)))
            {
                lacking.Put(row.Table, row.Key, []);
            }
        }

        wire.Send(PairFrame.Survey, writer => PairWire.Write(writer, lacking.Octets.Span));
    }
}
