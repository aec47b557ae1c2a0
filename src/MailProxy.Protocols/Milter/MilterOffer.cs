namespace MailProxy.Protocols.Milter;

/// <summary>
/// The protocol options that an MTA offers to a milter, or that the milter chooses from this offer. The options have three parts: version, actions and steps.
/// Each part is a big-endian number of four octets. A milter may add the names of the macros that it wants.
/// </summary>
/// <param name="Steps">Steps that the milter does not need to see or answer.</param>
public readonly record struct MilterOffer(uint Version, MilterActions Actions, MilterSteps Steps)
{
    /// <summary>The protocol version of Sendmail since 8.14 and of Postfix since 2.6.</summary>
    public const uint CurrentVersion = 6;

    // The oldest version that is accepted. All known milters speak version 6.
    private const uint OldestVersion = 2;

    private const int Octets = 3 * sizeof(uint);

    public void Write(IBufferWriter<byte> output)
    {
        Span<byte> data = stackalloc byte[Octets];
        BinaryPrimitives.WriteUInt32BigEndian(data, Version);
        BinaryPrimitives.WriteUInt32BigEndian(data[4..], (uint)Actions);
        BinaryPrimitives.WriteUInt32BigEndian(data[8..], (uint)Steps);
        MilterPacket.Write(output, (byte)MilterCommand.Negotiate, data);
    }

    /// <summary>
    /// Reads the milter's choice. Returns false if the packet is not a negotiation or has an unsupported version. Also returns false if the milter chose
    /// something that was not offered.
    /// </summary>
    public static bool TryRead(in MilterPacket packet, in MilterOffer offered, out MilterOffer wanted)
    {
        wanted = default;
        if (packet.Code != (byte)MilterVerb.Negotiate || packet.Data.Length < Octets)
        {
            return false;
        }

        wanted = new(
            BinaryPrimitives.ReadUInt32BigEndian(packet.Data),
            (MilterActions)BinaryPrimitives.ReadUInt32BigEndian(packet.Data.AsSpan(4)),
            (MilterSteps)BinaryPrimitives.ReadUInt32BigEndian(packet.Data.AsSpan(8)));
        return wanted.Version >= OldestVersion && wanted.Version <= offered.Version
            && (wanted.Actions & ~offered.Actions) == 0 && (wanted.Steps & ~offered.Steps) == 0;
    }
}
