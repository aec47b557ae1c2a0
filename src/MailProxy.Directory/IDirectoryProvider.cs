namespace MailProxy.Directory;

/// <summary>A directory that must be started and disposed. Start the directory before the listeners open, and dispose it after they have closed.</summary>
public interface IDirectoryProvider : IUserDirectory, IAsyncDisposable
{
    /// <summary>
    /// Connects to the directory. If the directory cannot be reached, the method does not throw, and the provider keeps trying until it is disposed.
    /// <see cref="IUserDirectory.Unreadiness"/> gives the reason.
    /// </summary>
    ValueTask StartAsync(CancellationToken cancellationToken);

    /// <summary>
    /// A one-sentence warning about a problem that does not stop the directory from answering, or null. For example, the users' file has an error, so its last
    /// valid version stays in use.
    /// </summary>
    string? Notice { get; }

    /// <summary>
    /// The facts about the client's connection on which this directory's answers depend. The cache keeps one answer for each combination of these facts.
    /// </summary>
    DecidingFacts DecidesBy => DecidingFacts.All;

    /// <summary>
    /// The version of the directory's data: a number that changes when the data changes. Always 0 if the directory does not notice changes. The cache does not
    /// use answers from an earlier version.
    /// </summary>
    long Version => 0;

    /// <summary>The domain that this directory adds to a name without one. Null or empty if it adds none.</summary>
    string? DefaultDomain => null;

    /// <summary>True if the settings or the users' file list the domain of this name. No server is asked.</summary>
    bool HasDomainOf(string name) => false;

    /// <summary>The names of all users, or null if this directory does not have them in memory.</summary>
    IEnumerable<string>? ListUsers() => null;

    /// <summary>Lists all users, also the disabled ones. A server is asked page by page, so this is for operators' commands.</summary>
    Task<UserListing> ListUsersAsync(CancellationToken cancellationToken) => Task.FromResult(
        ListUsers() is { } names ? UserListing.Of(names) : UserListing.Failed(Unreadiness ?? "this kind of directory has no list"));

    /// <summary>Lists the domains that the settings or the users' file name. If only a server knows them, lists the domains of all users.</summary>
    async Task<UserListing> ListDomainsAsync(CancellationToken cancellationToken) => (await ListUsersAsync(cancellationToken)).ToDomains();

    /// <summary>Deletes the cached answers that name such a user, also the last good ones. Answers that are on their way are not cached either.</summary>
    void ForgetWhere(Func<DirectoryUser, bool> isMeant)
    {
        // Only a cache keeps answers.
    }

    /// <summary>Looks up an address without cached answers. Operators' commands need this: a cached home may name a store that the user has left.</summary>
    ValueTask<LookupResult> LookUpAfreshAsync(string address, CancellationToken cancellationToken) => LookUpAsync(address, cancellationToken);
}
