namespace MailProxy.Directory.Providers.File;

/// <summary>
/// The stored passwords of all users in the file. A hash is parsed only when its user logs in. All passwords are masked with random octets, so that they cannot
/// be read in a memory dump.
/// </summary>
internal sealed class PasswordOctets
{
    // The length of the random mask in octets, which must be a power of two. The mask's array has eight extra octets, because it is read eight octets at a
    // time.
    private const int PadOctets = 4096;

    // The length of the header before each user's passwords. Two octets hold the offset into the mask. The third octet marks the usual case: the user has only
    // a main password, with no further data.
    private const int HeadOctets = sizeof(ushort) + 1;
    private const byte One = 1;
    private const byte Several = 2;

    private readonly OctetStore _octets = new();
    private readonly byte[] _pad = RandomNumberGenerator.GetBytes(PadOctets + sizeof(ulong));
    private int _turn;

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public int Add(ArrayBufferWriter<byte> scratch, FilePassword[] all)
    {
        var shift = _turn = (_turn + 61) % PadOctets;
        scratch.ResetWrittenCount();
        var isOne = all is [{ Label: "", Protocols: null, IsExpired: false }];
        if (!isOne)
        {
            Write(scratch, all);
        }

        var octets = isOne ? all[0].Stored.Span : scratch.WrittenSpan;
        var covered = ArrayPool<byte>.Shared.Rent(octets.Length + HeadOctets);
        BitConverter.TryWriteBytes(covered, (ushort)shift);
        covered[sizeof(ushort)] = isOne ? One : Several;
        Cover(octets, covered.AsSpan(HeadOctets), shift);
        var position = _octets.Add(covered.AsSpan(0, octets.Length + HeadOctets));
        ArrayPool<byte>.Shared.Return(covered);
        return position;
    }

    /// <summary>Returns a user's passwords. The main password comes before application passwords.</summary>
    public StoredPassword[] Open(int position)
    {
        var covered = _octets[position];
        var octets = new byte[covered.Length - HeadOctets];
        Cover(covered[HeadOctets..], octets, BitConverter.ToUInt16(covered));
        var all = covered[sizeof(ushort)] == One ? [Parse(Encoding.UTF8.GetString(octets))] : Read(octets);
        CryptographicOperations.ZeroMemory(octets);
        return all;
    }

    private static void Write(ArrayBufferWriter<byte> octets, FilePassword[] all)
    {
        foreach (var password in all)
        {
            octets.Write(Encoding.UTF8.GetString(password.Stored.Span));
            octets.Write(password.Label);
            octets.Write(password.Protocols is null ? "*" : string.Join(',', password.Protocols));
            octets.Write(password.IsExpired ? "expired" : "");
        }
    }

    private static StoredPassword[] Read(ReadOnlySpan<byte> octets)
    {
        var all = new List<StoredPassword>();
        while (!octets.IsEmpty)
        {
            var password = Parse(OctetWriter.Read(ref octets));
            var label = OctetWriter.Read(ref octets);
            var protocols = OctetWriter.Read(ref octets);
            all.Add(password with
            {
                Label = label,
                Protocols = protocols == "*" ? null : protocols.Split(','),
                IsExpired = OctetWriter.Read(ref octets).Length > 0
            });
        }

        return [.. all];
    }

    private static StoredPassword Parse(string stored)
    {
        if (PasswordParser.TryParse(stored, out var hash, out _))
        {
            return new StoredPassword(hash);
        }

        // A password that cannot be parsed must be a locked one, because a file with any other invalid password is rejected when it is loaded. Nobody can log
        // in with a locked password.
        _ = PasswordLock.IsLocked(stored, mayBeClear: false, out hash);
        return new StoredPassword(hash ?? DefaultDecoy.Value, IsLocked: true) { IsBareMark = hash is null };
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void Cover(ReadOnlySpan<byte> from, Span<byte> to, int shift)
    {
        var index = 0;
        for (; index <= from.Length - sizeof(ulong); index += sizeof(ulong))
        {
            var pad = BinaryPrimitives.ReadUInt64LittleEndian(_pad.AsSpan((index + shift) & (PadOctets - 1)));
            BinaryPrimitives.WriteUInt64LittleEndian(to[index..], BinaryPrimitives.ReadUInt64LittleEndian(from[index..]) ^ pad);
        }

        for (; index < from.Length; index++)
        {
            to[index] = (byte)(from[index] ^ _pad[(index + shift) & (PadOctets - 1)]);
        }
    }
}

/// <param name="Stored">The password with its scheme, in UTF-8. The memory of the password is valid only until the next user is read.</param>
/// <param name="Label">The name of an application password, or an empty text for the user's main password.</param>
/// <param name="Protocols">The protocols for which the password is valid, in lower case. Null if it is valid for all protocols.</param>
internal sealed record FilePassword(ReadOnlyMemory<byte> Stored, string Label = "", IReadOnlyList<string>? Protocols = null, bool IsExpired = false)
{
    public override string ToString() => $"password '{Label}'";
}
