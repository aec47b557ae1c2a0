using System.Text;
using MailProxy.Directory;

namespace MailProxy.Http.Tests;

/// <summary>A directory whose users have the password <c>secret</c>. It can be switched off.</summary>
internal sealed class FixedDirectory : IUserDirectory
{
    public AuthenticationOutcome Right { get; set; } = AuthenticationOutcome.Authenticated;

    public AuthenticationRequest? Last { get; private set; }

    /// <summary>If set, the directory leaves the last word on passwords to the store.</summary>
    public IPendingVerdict? Pending { get; set; }

    public string? Forgotten { get; private set; }

    public string? Unreadiness => null;

    public ValueTask<AuthenticationResult> AuthenticateAsync(AuthenticationRequest request, CancellationToken cancellationToken)
    {
        Last = request;
        var isRight = request.IsVouched || Encoding.UTF8.GetString(request.Secret.Octets.Span) == "secret";
        if (Right == AuthenticationOutcome.TemporarilyUnavailable)
        {
            return ValueTask.FromResult(new AuthenticationResult(Right, null, "ldap://down"));
        }

        return ValueTask.FromResult(isRight
            ? new AuthenticationResult(Right, new DirectoryUser(request.AuthenticationId.ToLowerInvariant(), null, new Dictionary<string, string>()))
            {
                IsUnchecked = Pending is not null,
                Pending = request.ReportsStoreVerdict ? Pending : null,
            }
            : new AuthenticationResult(AuthenticationOutcome.WrongPassword));
    }

    public ValueTask<LookupResult> LookUpAsync(string address, CancellationToken cancellationToken) =>
        ValueTask.FromResult(new LookupResult(LookupOutcome.Found, [new DirectoryUser(address.ToLowerInvariant(), null, new Dictionary<string, string>())]));

    public int Forget(string user)
    {
        Forgotten = user;
        return 2;
    }
}
