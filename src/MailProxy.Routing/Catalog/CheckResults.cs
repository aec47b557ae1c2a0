namespace MailProxy.Routing.Catalog;

/// <summary>What the checks in Consul say about one address of a store, in a form by which a program can decide.</summary>
/// <param name="HasStoppedReporting">True if the address is out of use because the store's heartbeat is missing.</param>
public sealed record CheckResults(IReadOnlyList<StoreWarning> Warnings, bool HasStoppedReporting)
{
    public static CheckResults None { get; } = new([], HasStoppedReporting: false);

    public bool Equals(CheckResults? other) =>
        other is not null && HasStoppedReporting == other.HasStoppedReporting && Warnings.SequenceEqual(other.Warnings);

    public override int GetHashCode() => HashCode.Combine(Warnings.Count, HasStoppedReporting);
}
