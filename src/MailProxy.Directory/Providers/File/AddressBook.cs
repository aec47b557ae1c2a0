namespace MailProxy.Directory.Providers.File;

/// <summary>
/// The addresses in the users' file, each with the line that defines it. An address is either a user's name or an alias. This object is needed only while the
/// file is read.
/// </summary>
internal sealed class AddressBook(FileErrors errors, int expected)
{
    private AddressMeaning[] _meanings = new AddressMeaning[expected];
    private AddressPosition[] _places = new AddressPosition[expected];

    public OctetTable Names { get; } = new(expected);

    /// <summary>The users who get the mail for an address. Addresses are numbered from 0, in the order in which the file first names them.</summary>
    public AddressMeaning this[int name]
    {
        get => name < _meanings.Length ? _meanings[name] : default;
        set
        {
            Grow(ref _meanings, name);
            _meanings[name] = value;
        }
    }

    public string TextOf(int name) => Encoding.UTF8.GetString(Names[name]);

    /// <summary>Defines an address. If the file has already defined it differently, the method adds an error and returns false.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public bool Take(int name, AddressMeaning meaning, AddressPosition place)
    {
        Grow(ref _places, name);
        var taken = _places[name];
        if (taken.Line == 0)
        {
            (_places[name], this[name]) = (place, meaning);
            return true;
        }

        var address = TextOf(name);
        if (meaning.Kind == AddressKind.Login && this[name].Kind == AddressKind.Login && this[name].Index == meaning.Index
            && address.Contains("xn--", StringComparison.Ordinal))
        {
            // A user may list the same address in two forms: with the domain in Unicode, and with the domain in ASCII (xn--).
            return true;
        }

        errors.Add(new FileError(place.Line, place.Pointer(address), $"{address} is already taken by {taken.Pointer(address)} (line {taken.Line})"));
        return false;
    }

    public AddressMeaning[] ToMeanings()
    {
        var all = new AddressMeaning[Names.Count];
        _meanings.AsSpan(0, Math.Min(all.Length, _meanings.Length)).CopyTo(all);
        return all;
    }

    private static void Grow<T>(ref T[] items, int index)
    {
        if (index >= items.Length)
        {
            Array.Resize(ref items, Math.Max(index + 1, items.Length * 2));
        }
    }
}

/// <param name="Line">The number of the line, from 1, or 0 if the address is not defined yet.</param>
/// <param name="User">The index of the user in the file, or -1 if the alias belongs to no single user.</param>
/// <param name="Alias">The position of the address in the user's own list of aliases, or -1 if the address is the user's name.</param>
internal readonly record struct AddressPosition(int Line, int User = -1, int Alias = -1)
{
    public string Pointer(string address) => User < 0 ? $"/aliases/{address}" : Alias < 0 ? $"/users/{User}/name" : $"/users/{User}/aliases/{Alias}";
}
