namespace MailProxy.Proxy.Accounts;

/// <summary>The last recipients whom the directory did not know. Another proxy's directory may know them. Thread-safe.</summary>
public sealed class UnknownAddresses
{
    private const int Most = 8;

    private readonly Lock _gate = new();
    private readonly List<string> _last = [];

    /// <summary>The latest first.</summary>
    public IReadOnlyList<string> Last
    {
        get
        {
            lock (_gate)
            {
                return [.. _last];
            }
        }
    }

    internal void Add(string address)
    {
        lock (_gate)
        {
            _last.Remove(address);
            _last.Insert(0, address);
            if (_last.Count > Most)
            {
                _last.RemoveAt(Most);
            }
        }
    }
}
