namespace MailProxy.Logging;

/// <summary>Writes log lines. Only one thread at a time uses the output. The methods may block.</summary>
internal interface ILogOutput
{
    /// <summary>Writes a line, or keeps it until <see cref="Flush"/> is called.</summary>
    void Add(LogEvent line);

    /// <summary>Writes all kept lines. Returns an error, or null if everything was written. After an error, the next call writes the remaining lines.</summary>
    string? Flush();
}
