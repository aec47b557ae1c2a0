namespace MailProxy.Proxy.Login.Connect;

/// <summary>The settings of one entry in <c>Stores:Sources</c>.</summary>
public sealed class SourceOptions
{
    /// <summary>Id of the store that this entry is for. Empty: all stores that have no entry of their own.</summary>
    public string Store { get; set; } = "";

    /// <summary>IP addresses of this machine, which are used in turn.</summary>
    public List<string> Addresses { get; set; } = [];

    internal SourceAddresses Parsed => field ??= new([.. Addresses.Select(IPAddress.Parse)]);

    internal IEnumerable<string> Validate(string path) =>
    [
        .. Addresses.Count == 0 ? [$"{path}:{nameof(Addresses)}: is empty; name addresses of this machine."] : Array.Empty<string>(),
        .. Addresses.Where(text => !IPAddress.TryParse(text, out _) || text.Count(sign => sign == '.') is 1 or 2 || !text.AsSpan().ContainsAny('.', ':'))
            .Select(text => $"{path}:{nameof(Addresses)}: '{text}' is not an IP address."),
        .. Store.Length > 0 && StoreId.Problem(Store) is { } problem ? [$"{path}:{nameof(Store)}: {problem}."] : Array.Empty<string>(),
    ];

    /// <summary>The addresses that this machine does not have. They are no error, because commands read the same file on other machines.</summary>
    internal IEnumerable<string> Foreign => Addresses.Where(text =>
    {
        try
        {
            SourcedEndPoint.SocketFor(new SourcedEndPoint(IPAddress.Parse(text), IPAddress.Parse(text), 0)).Dispose();
            return false;
        }
        catch (SocketException)
        {
            return true;
        }
    });
}
