namespace MailProxy.Directory;

/// <summary>Hears how a provider answers. Answers from the cache and the delays for guessers are left out. Thread-safe.</summary>
public interface IDirectoryWatch
{
    /// <param name="name">The user or address that was asked for.</param>
    /// <param name="took">With the wait for a turn.</param>
    /// <param name="fault">Why the provider gave no usable answer, or null if it gave one.</param>
    void Answered(string name, TimeSpan took, string? fault);
}
