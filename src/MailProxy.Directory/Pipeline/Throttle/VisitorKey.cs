namespace MailProxy.Directory.Pipeline.Throttle;

/// <summary>A user's name together with the client's address. Wrong passwords are counted for each such pair (see <see cref="Visitor"/>).</summary>
/// <param name="Address">The client's address, or the default value on the in-memory transport.</param>
/// <param name="User">The user's name as the client wrote it. Keys are compared case-insensitively.</param>
internal readonly record struct VisitorKey(ClientPrefix Address, string User)
{
    public static IEqualityComparer<VisitorKey> Comparer { get; } = new IgnoringCase();

    private sealed class IgnoringCase : IEqualityComparer<VisitorKey>
    {
        public bool Equals(VisitorKey one, VisitorKey other) => one.Address == other.Address && one.User.Equals(other.User, StringComparison.OrdinalIgnoreCase);

        public int GetHashCode(VisitorKey key) => HashCode.Combine(key.Address, key.User.GetHashCode(StringComparison.OrdinalIgnoreCase));
    }
}
