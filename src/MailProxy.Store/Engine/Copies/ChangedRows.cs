namespace MailProxy.Store.Engine.Copies;

/// <summary>The keys of the table <c>changed</c>. Each value is a position of the <see cref="History"/>. New messages need no row: their links tell.</summary>
internal static class ChangedRows
{
    /// <summary>The key for the flags in a mailbox, and for messages that are moved into it.</summary>
    public static byte[] OfFlags(ulong mailbox) => [(byte)'F', .. StoreKeys.Number(mailbox)];

    /// <summary>The key for a user's mailbox names and subscriptions.</summary>
    public static byte[] OfNames(string user) => [(byte)'N', .. Encoding.UTF8.GetBytes(user)];

    public static byte[] OfScripts(string user) => [(byte)'S', .. Encoding.UTF8.GetBytes(user)];

    public static bool IsAfter(StoreDatabase database, byte[] key, ulong position) =>
        database.Get(StoreTable.Changed, key) is { } value && BinaryPrimitives.ReadUInt64LittleEndian(value) > position;
}
