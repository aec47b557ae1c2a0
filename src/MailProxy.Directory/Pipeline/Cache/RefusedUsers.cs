namespace MailProxy.Directory.Pipeline.Cache;

/// <summary>
/// Remembers the users that the directory recently reported as disabled or unknown. The cache may still hold successful logins of such a user, one for each
/// password and protocol. These entries must not let the user in while the directory is down.
/// </summary>
internal sealed class RefusedUsers(DirectoryCacheOptions options, TimeProvider time)
{
    private readonly ConcurrentLru<string, long> _names = new(Environment.ProcessorCount, options.Entries, StringComparer.OrdinalIgnoreCase);

    public void Add(string name) => _names.AddOrUpdate(name, time.GetTimestamp());

    /// <summary>Returns true if the directory has refused one of these users within the given time.</summary>
    public bool HasSince(TimeSpan age, params ReadOnlySpan<string?> names)
    {
        foreach (var name in names)
        {
            if (name is not null && _names.TryGet(name, out var at) && time.GetElapsedTime(at) <= age)
            {
                return true;
            }
        }

        return false;
    }
}
