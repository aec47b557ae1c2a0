using MailProxy.Directory.Editing;

namespace MailProxy.Directory.Homes;

/// <summary>Writes homes into this machine's users' files. A user belongs to the first file that has them.</summary>
internal sealed class FileHomes(IReadOnlyList<ProviderOptions> files, TimeProvider time) : IHomeWriter
{
    public Task CheckAsync(CancellationToken stop) => WriteAsync([], stop);

    public async Task<IReadOnlyDictionary<string, string>> WriteAsync(IReadOnlyList<HomeChange> changes, CancellationToken stop)
    {
        var (left, refused) = (changes.ToList(), new Dictionary<string, string>());
        foreach (var provider in files)
        {
            try
            {
                using var file = await FileLock.TakeAsync(provider.File.Path, time, stop);
                var users = UsersDocument.Read(file.Read(), provider.File.DefaultDomain, provider.Delimiters, out var errors) ?? throw Wrong(provider, errors);
                var own = left.Where(change => users.Has(change.User)).ToLookup(change => (users.HomeOf(change.User) ?? "") == (change.Old ?? ""));
                left.RemoveAll(change => users.Has(change.User));
                foreach (var change in own[false].Where(change => users.HomeOf(change.User) != change.Home))
                {
                    refused[change.User] = $"the home in {provider.File.Path} has changed meanwhile";
                }

                foreach (var change in own[true])
                {
                    users.SetHome(change.User, change.Home);
                }

                if (own[true].Any())
                {
                    file.Replace(users.Write(out errors) is var octets && errors.Count == 0 ? octets : throw Wrong(provider, errors));
                }
            }
            catch (UnauthorizedAccessException exception)
            {
                throw new IOException(exception.Message, exception);
            }
        }

        left.ForEach(change => refused[change.User] = "the users' file does not have this user");
        return refused;
    }

    private static IOException Wrong(ProviderOptions provider, IReadOnlyList<string> errors) => new($"{provider.File.Path} has errors: {errors[0]}");
}
