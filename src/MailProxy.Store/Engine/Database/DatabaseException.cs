namespace MailProxy.Store.Engine.Database;

/// <summary>A database could not be opened, read or written.</summary>
internal sealed class DatabaseException(string message, Exception? cause, DatabaseFault fault) : Exception(message, cause)
{
    public DatabaseFault Fault => fault;

    /// <summary>True if RocksDB's files are damaged or missing. False for a lack of rights, room or descriptors, where a repair would only do harm.</summary>
    public bool IsDamage => Message.StartsWith("Corruption", StringComparison.Ordinal) || Message.StartsWith("Not implemented", StringComparison.Ordinal)
        || Message.Contains("No such file or directory", StringComparison.Ordinal) || Message.Contains("Input/output error", StringComparison.Ordinal);
}
