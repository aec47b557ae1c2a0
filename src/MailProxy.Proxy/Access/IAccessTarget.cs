namespace MailProxy.Proxy.Access;

/// <summary>Where the lines of the access log go. Only one thread at a time uses a target.</summary>
internal interface IAccessTarget
{
    /// <summary>Writes the lines in their order, and removes those that it has written. Returns an error if some are left.</summary>
    string? Write(AccessBatch batch);
}
