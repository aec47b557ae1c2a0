using MailProxy.Http;

namespace MailProxy.Operations.Admin;

/// <summary>Selects sessions. A part that is null selects all.</summary>
/// <param name="Client">An IP address, or a network such as <c>192.0.2.0/24</c>.</param>
/// <param name="Protocol"><c>imap</c> includes <c>imaps</c>, and so on.</param>
public sealed record AdminSessionFilter(string? Store, string? Client, string? Protocol)
{
    private readonly IPNetwork? _network = Client is null ? null : AdminTraceFilter.NetworkOf(Client);

    public bool IsEmpty => Store is null && Client is null && Protocol is null;

    public bool Matches(AdminSession session) => (Store is null || session.Store == Store)
        && (Protocol is null || session.Protocol == Protocol || session.Protocol == $"{Protocol}s")
        && (Client is null || (IPEndPoint.TryParse(session.Client ?? "", out var from) && _network?.Contains(from.Address) == true));
}
