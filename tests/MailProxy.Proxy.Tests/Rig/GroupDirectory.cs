using System.Collections.Frozen;
using MailProxy.Directory;

namespace MailProxy.Proxy.Tests.Rig;

/// <summary>A directory with one group address, whose members are local users and external addresses. No other local address exists.</summary>
/// <param name="address">The group's address.</param>
/// <param name="users">The local members, each with a home store.</param>
/// <param name="elsewhere">The external members.</param>
internal sealed class GroupDirectory(string address, (string Name, string Home)[] users, params string[] elsewhere) : IUserDirectory
{
    public string? Unreadiness => null;

    public IReadOnlyList<string>? Senders { get; init; }

    public IReadOnlyList<string> OnlyReceivers { get; init; } = [];

    public ValueTask<AuthenticationResult> AuthenticateAsync(AuthenticationRequest request, CancellationToken cancellationToken) =>
        ValueTask.FromResult(
            new AuthenticationResult(
                AuthenticationOutcome.Authenticated, new DirectoryUser("alice@example.org", "store-1", FrozenDictionary<string, string>.Empty)));

    public ValueTask<LookupResult> LookUpAsync(string asked, CancellationToken cancellationToken) => ValueTask.FromResult(
        asked == address
            ? new LookupResult(
                LookupOutcome.Found,
                [.. users.Select(user => new DirectoryUser(user.Name, user.Home, FrozenDictionary<string, string>.Empty))])
            { Elsewhere = elsewhere, Senders = Senders, OnlyReceivers = OnlyReceivers }
            : new LookupResult(asked.EndsWith("@example.org", StringComparison.Ordinal) ? LookupOutcome.NoSuchUser : LookupOutcome.NotOurDomain, []));
}
