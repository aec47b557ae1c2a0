namespace MailProxy.Store.Engine.Database;

internal readonly ref struct BatchWrite(StoreTable table, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, bool isDeletion)
{
    public StoreTable Table { get; } = table;

    public ReadOnlySpan<byte> Key { get; } = key;

    public ReadOnlySpan<byte> Value { get; } = value;

    public bool IsDeletion { get; } = isDeletion;
}
