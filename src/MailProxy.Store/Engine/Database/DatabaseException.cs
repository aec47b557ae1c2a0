namespace MailProxy.Store.Engine.Database;

/// <summary>A database could not be opened, read or written.</summary>
internal sealed class DatabaseException(string message, Exception? cause, DatabaseFault fault) : Exception(message, cause)
{
    public DatabaseFault Fault => fault;
}
