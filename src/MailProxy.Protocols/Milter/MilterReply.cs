namespace MailProxy.Protocols.Milter;

/// <summary>
/// A milter's reply. The data of a reply depends on the verb, and each string ends in NUL:
/// <code>
/// accept, continue, discard, progress, reject, skip, temporary failure     nothing
/// add and delete recipient; quarantine; reply code                         text NUL
/// add recipient with parameters; change from                               text NUL [more NUL]
/// add header                                                               name NUL value NUL
/// insert and change header                                                 index(4, big-endian) name NUL value NUL
/// replace body                                                             octets
/// </code>
/// </summary>
/// <param name="Index">
/// For an inserted header: its position, counted from 0. For a changed header: its position among the headers with the same name, counted from 1.
/// </param>
/// <param name="Text">An address, a reason, the text of a reply, or the name of a header.</param>
public sealed record MilterReply(MilterVerb Verb, uint Index, string Text, string More, byte[] Octets)
{
    // Latin-1 has one character for each octet, so the text of a milter's header is sent unchanged.
    private static readonly Encoding Wire = Encoding.Latin1;

    /// <summary>True for the milter's final answer to a step, and false for a change to the message or a sign of progress.</summary>
    public bool IsVerdict =>
        Verb is MilterVerb.Accept or MilterVerb.Continue or MilterVerb.Discard or MilterVerb.Reject or MilterVerb.Skip or MilterVerb.TemporaryFailure
            or MilterVerb.ReplyCode;

    /// <summary>Reads a reply. Returns false if the verb is unknown or the data does not fit the verb.</summary>
    public static bool TryRead(in MilterPacket packet, out MilterReply? reply)
    {
        var verb = (MilterVerb)packet.Code;
        reply = verb switch
        {
            MilterVerb.Accept or MilterVerb.Continue or MilterVerb.Discard or MilterVerb.Progress or MilterVerb.Reject or MilterVerb.Skip
                or MilterVerb.TemporaryFailure =>
                new(verb, 0, "", "", []),
            MilterVerb.AddRecipient or MilterVerb.DeleteRecipient or MilterVerb.Quarantine or MilterVerb.ReplyCode
                or MilterVerb.AddRecipientWithParameters or MilterVerb.ChangeFrom =>
                Strings(verb, 0, packet.Data, least: 1),
            MilterVerb.AddHeader => Strings(verb, 0, packet.Data, least: 2),
            MilterVerb.InsertHeader or MilterVerb.ChangeHeader when packet.Data.Length > sizeof(uint) =>
                Strings(verb, BinaryPrimitives.ReadUInt32BigEndian(packet.Data), packet.Data.AsSpan(sizeof(uint)), least: 2),
            MilterVerb.ReplaceBody => new(verb, 0, "", "", packet.Data),
            _ => null,
        };
        return reply is not null;
    }

    private static MilterReply? Strings(MilterVerb verb, uint index, ReadOnlySpan<byte> data, int least)
    {
        if (data.IsEmpty || data[^1] != 0)
        {
            return null;
        }

        var words = Wire.GetString(data[..^1]).Split('\0');
        return words.Length >= least && words.Length <= 2 && words[0].Length > 0 ? new(verb, index, words[0], words.Length > 1 ? words[1] : "", []) : null;
    }
}
