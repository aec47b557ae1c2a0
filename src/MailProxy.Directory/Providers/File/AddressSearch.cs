namespace MailProxy.Directory.Providers.File;

/// <summary>Looks up an address in up to three forms, in the same order as Postfix: <c>user+detail@domain</c>, <c>user@domain</c>, <c>@domain</c>.</summary>
/// <param name="octets">The address in canonical form. The search overwrites this buffer.</param>
internal ref struct AddressSearch(Span<byte> octets, string delimiters)
{
    private readonly Span<byte> _octets = octets;
    private readonly int _at = octets.LastIndexOf((byte)'@');

    /// <summary>The form that was returned last.</summary>
    public AddressMatch Match { get; private set; }

    private int _step;

    public bool Next(out ReadOnlySpan<byte> address)
    {
        address = default;
        if (_step == 0)
        {
            address = _octets;
            _step = 1;
            return true;
        }

        if (_step == 1)
        {
            _step = 2;
            var length = PlainLength();
            if (length > 0)
            {
                // Removes "+detail" in place: the user's name is shifted right until it ends just before the at sign.
                _octets[..length].CopyTo(_octets[(_at - length)..]);
                address = _octets[(_at - length)..];
                Match = AddressMatch.WithoutDetail;
                return true;
            }
        }

        if (_step == 2 && _at > 0)
        {
            _step = 3;
            address = _octets[_at..];
            Match = AddressMatch.CatchAll;
            return true;
        }

        return false;
    }

    private readonly int PlainLength()
    {
        for (var index = 1; index < _at; index++)
        {
            if (Ascii.IsValid(_octets[index]) && delimiters.Contains((char)_octets[index], StringComparison.Ordinal))
            {
                return index;
            }
        }

        return 0;
    }
}
