using MailProxy.Directory;

namespace MailProxy.Proxy.Tests.Rig;

/// <summary>A directory with any number of users. The number in a name like <c>user-7@example.org</c> determines the user's store.</summary>
/// <param name="stores">The number of stores. They are named store-1, store-2 and so on.</param>
internal sealed class ManyUsers(int stores) : IUserDirectory
{
    public string? Unreadiness => null;

    public static string AddressOf(int number) => $"user-{number}@example.org";

    /// <summary>The number of a user's store, counted from 1.</summary>
    public int StoreOf(int number) => (number % stores) + 1;

    public async ValueTask<AuthenticationResult> AuthenticateAsync(AuthenticationRequest request, CancellationToken cancellationToken) =>
        new(AuthenticationOutcome.Authenticated, (await LookUpAsync(request.AuthenticationId, cancellationToken)).Users[0]);

    public ValueTask<LookupResult> LookUpAsync(string address, CancellationToken cancellationToken)
    {
        var number = int.Parse(address.Split('-', '@')[1], System.Globalization.CultureInfo.InvariantCulture);
        return ValueTask.FromResult(
            new LookupResult(LookupOutcome.Found, [new DirectoryUser(address, $"store-{StoreOf(number)}", new Dictionary<string, string>())]));
    }
}
