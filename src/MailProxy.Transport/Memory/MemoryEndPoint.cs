namespace MailProxy.Transport.Memory;

/// <summary>An address of a <see cref="MemoryTransport"/>.</summary>
/// <param name="name">Any name. Names are case-sensitive.</param>
public sealed class MemoryEndPoint(string name) : EndPoint, IEquatable<MemoryEndPoint>
{
    public string Name => name;

    public bool Equals(MemoryEndPoint? other) => other is not null && other.Name == name;

    public override bool Equals(object? obj) => Equals(obj as MemoryEndPoint);

    public override int GetHashCode() => name.GetHashCode(StringComparison.Ordinal);

    public override string ToString() => "memory:" + name;
}
