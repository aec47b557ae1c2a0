namespace MailProxy.Directory.Homes;

/// <summary>Writes users' homes into the directory. A home that is not the expected one any more is left alone.</summary>
public interface IHomeWriter
{
    /// <summary>Finds out, as far as that is possible without a change, whether homes can be written.</summary>
    /// <exception cref="IOException">They cannot. The message says why.</exception>
    Task CheckAsync(CancellationToken stop);

    /// <returns>For each user whose home was not written: the reason.</returns>
    /// <exception cref="IOException">The directory cannot be written at present. Some homes may have been written.</exception>
    Task<IReadOnlyDictionary<string, string>> WriteAsync(IReadOnlyList<HomeChange> changes, CancellationToken stop);
}

/// <param name="User">The canonical name.</param>
/// <param name="Old">The home that the directory named a moment ago, or null if it named none.</param>
public sealed record HomeChange(string User, string Home, string? Old);
