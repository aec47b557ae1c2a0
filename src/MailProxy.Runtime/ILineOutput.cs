namespace MailProxy.Runtime;

/// <summary>Where a <see cref="DroppingQueue{T}"/> writes. Only the queue's thread calls the methods, and they may block.</summary>
public interface ILineOutput<in T>
{
    /// <summary>Writes a line, or keeps it until <see cref="Flush"/> is called.</summary>
    void Add(T line);

    /// <summary>Adds a line that tells how many lines are missing at this point.</summary>
    /// <param name="problem">The output's error, or null if the output was only too slow.</param>
    void AddGap(long count, string? problem);

    /// <summary>Writes all kept lines. Returns an error, or null if everything was written. After an error, the next call writes the remaining lines.</summary>
    string? Flush();
}
