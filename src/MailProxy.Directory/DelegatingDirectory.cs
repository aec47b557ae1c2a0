namespace MailProxy.Directory;

/// <summary>Passes every call on to another directory. Derived classes override the calls that they change.</summary>
/// <param name="inner">The directory that gets the calls. The directory is disposed together with this object.</param>
public abstract class DelegatingDirectory(IDirectoryProvider inner) : IDirectoryProvider
{
    // The field is volatile because the directory can be replaced while logins use it.
    private volatile IDirectoryProvider _inner = inner;

    public virtual string? Unreadiness => Inner.Unreadiness;

    public virtual string? Notice => Inner.Notice;

    public virtual DecidingFacts DecidesBy => Inner.DecidesBy;

    public CredentialKinds Takes => Inner.Takes;

    public long Version => Inner.Version;

    public string? DefaultDomain => Inner.DefaultDomain;

    protected IDirectoryProvider Inner
    {
        get => _inner;
        set => _inner = value;
    }

    public ValueTask StartAsync(CancellationToken cancellationToken) => Inner.StartAsync(cancellationToken);

    public virtual ValueTask<AuthenticationResult> AuthenticateAsync(AuthenticationRequest request, CancellationToken cancellationToken) =>
        Inner.AuthenticateAsync(request, cancellationToken);

    public virtual ValueTask<ChallengeResult> ChallengeAsync(ChallengeRequest request, CancellationToken cancellationToken) =>
        Inner.ChallengeAsync(request, cancellationToken);

    public virtual ValueTask<LookupResult> LookUpAsync(string address, CancellationToken cancellationToken) => Inner.LookUpAsync(address, cancellationToken);

    public ValueTask<LookupResult> LookUpAfreshAsync(string address, CancellationToken cancellationToken) =>
        Inner.LookUpAfreshAsync(address, cancellationToken);

    public virtual ValueTask<AuthenticationResult> InspectAsync(string user, string protocol, CancellationToken cancellationToken) =>
        Inner.InspectAsync(user, protocol, cancellationToken);

    public bool HasDomainOf(string name) => Inner.HasDomainOf(name);

    public virtual bool MayLog(string name, AuthenticationResult? answer) => Inner.MayLog(name, answer);

    public IEnumerable<string>? ListUsers() => Inner.ListUsers();

    public Task<UserListing> ListUsersAsync(CancellationToken cancellationToken) => Inner.ListUsersAsync(cancellationToken);

    public Task<UserListing> ListDomainsAsync(CancellationToken cancellationToken) => Inner.ListDomainsAsync(cancellationToken);

    public virtual int Forget(string user) => Inner.Forget(user);

    public virtual void ForgetWhere(Func<DirectoryUser, bool> isMeant) => Inner.ForgetWhere(isMeant);

    public virtual IReadOnlyList<HeldBack> HeldBack(Func<string, bool> isMeant) => Inner.HeldBack(isMeant);

    public virtual Task<int> UnblockAsync(string? user, IPAddress? client) => Inner.UnblockAsync(user, client);

    public virtual ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        return Inner.DisposeAsync();
    }
}
