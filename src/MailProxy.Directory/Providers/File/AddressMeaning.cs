namespace MailProxy.Directory.Providers.File;

/// <summary>
/// The users who get the mail for an address in the users' file. This struct takes only four octets, because a file can have a million addresses.
/// </summary>
/// <param name="index">
/// The index of the user. For an alias with several members, it is instead the position at which they begin in the list that all such aliases share.
/// </param>
internal readonly struct AddressMeaning(AddressKind kind, int index)
{
    private readonly int _value = (index << 2) | (int)kind;

    public AddressKind Kind => (AddressKind)(_value & 3);

    public int Index => _value >> 2;
}
