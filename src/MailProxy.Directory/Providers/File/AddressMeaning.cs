namespace MailProxy.Directory.Providers.File;

/// <summary>
/// The users who get the mail for an address in the users' file. This struct takes only four octets, because a file can have a million addresses.
/// </summary>
/// <param name="index">
/// The index of the user. Aliases with several members keep their members in one shared list. For such an alias, this is the position of its first member in
/// that list.
/// </param>
internal readonly struct AddressMeaning(AddressKind kind, int index)
{
    private readonly int _value = (index << 2) | (int)kind;

    public AddressKind Kind => (AddressKind)(_value & 3);

    public int Index => _value >> 2;
}
