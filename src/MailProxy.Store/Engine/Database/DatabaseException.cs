namespace MailProxy.Store.Engine.Database;

/// <summary>A database could not be opened, read or written.</summary>
internal sealed class DatabaseException(string message, Exception? cause, DatabaseFault fault) : Exception(message, cause)
{
    // The errno of an input/output error.
    private const int Eio = 5;

    public DatabaseFault Fault => fault;

    /// <summary>True if RocksDB's files are damaged or missing. False for a lack of rights, room or descriptors, where a repair would only do harm.</summary>
    public bool IsDamage { get; init; } = cause is DatabaseException { IsDamage: true } or IOException { HResult: Eio };
}
