namespace MailProxy.Proxy.Sessions;

/// <summary>Makes session ids of 64 random bits. As text, an id has 13 characters in base 32, so that every protocol can carry it.</summary>
internal sealed class SessionIds(Random random)
{
    private const string Alphabet = "0123456789abcdefghjkmnpqrstvwxyz";

    // In a session id, the first 12 characters have 5 bits each, and the last one has 4.
    private const int Length = 13;
    private const int LastDigit = 15;

    /// <summary>Returns a new id as a number. The text form is made only on demand, because most sessions never need it.</summary>
    public ulong Next() => unchecked((ulong)random.NextInt64(long.MinValue, long.MaxValue));

    /// <summary>Reads a session id. Returns false if the text is not a session id.</summary>
    public static bool TryParse(string text, out ulong id)
    {
        id = 0;
        if (text.Length != Length)
        {
            return false;
        }

        for (var i = Length - 1; i >= 0; i--)
        {
            var digit = Alphabet.IndexOf(text[i], StringComparison.Ordinal);
            if (digit < 0 || (i == Length - 1 && digit > LastDigit))
            {
                return false;
            }

            id = (id << 5) | (uint)digit;
        }

        return true;
    }

    public static string TextOf(ulong id) => string.Create(Length, id, static (span, value) =>
    {
        for (var i = 0; i < span.Length; i++)
        {
            span[i] = Alphabet[(int)(value & 31)];
            value >>= 5;
        }
    });
}
