namespace MailProxy.Store.Engine.Repeats;

/// <summary>
/// What an entry says about its delivery attempt. It is one text, which stores of all versions keep and pass on in moves:
/// <code>
/// note = id [ "/" address-tag "/" [expected-since] ]
/// </code>
/// </summary>
/// <param name="Id">The proxy's id for the attempt.</param>
/// <param name="AddressTag">Stands for the recipient's address (<see cref="TagOf"/>).</param>
/// <param name="ExpectedSince">
/// Null if the attempt's copy was stored. For a dropped copy, the time from which it was expected, in seconds since 1970.
/// </param>
internal readonly record struct AttemptNote(string Id, string AddressTag, long? ExpectedSince)
{
    private const int TagOctets = 8;

    /// <param name="address">The address in ORCPT. It is empty for the user's own address, and so is its tag.</param>
    public static string TagOf(string address) =>
        address.Length == 0 ? "" : Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(address)), 0, TagOctets);

    public static AttemptNote Read(string text)
    {
        if (text.Split('/') is not [var id, var tag, var since])
        {
            return new(text, "", null);
        }

        return new(id, tag, long.TryParse(since, CultureInfo.InvariantCulture, out var seconds) ? seconds : null);
    }

    public string ToText()
    {
        if (AddressTag.Length == 0 && ExpectedSince is null)
        {
            return Id;
        }

        return string.Create(CultureInfo.InvariantCulture, $"{Id}/{AddressTag}/{ExpectedSince}");
    }
}
