namespace MailProxy.Operations.Import;

internal static class StorePorts
{
    // Dovecot and Perdition store only one port number for each user, whatever the protocol. In MailProxy, each protocol of a store has its own port. This
    // table says which protocol usually has which port.
    private static readonly Dictionary<string, string> Protocols = new()
    {
        ["143"] = "imap",
        ["993"] = "imaps",
        ["110"] = "pop3",
        ["995"] = "pop3s",
        ["24"] = "lmtp",
        ["587"] = "submission",
        ["4190"] = "sieve",
    };

    /// <summary>Returns the usual port of each given protocol. The protocols have the names that Dovecot uses. Unknown protocols are left out.</summary>
    public static Dictionary<string, string> Usual(IEnumerable<string> protocols, string tls)
    {
        var ports = new Dictionary<string, string>();
        foreach (var protocol in protocols)
        {
            (string Name, string Port)? usual = (protocol, tls == "implicit") switch
            {
                ("imap", false) => ("imap", "143"),
                ("imap", true) => ("imaps", "993"),
                ("pop3", false) => ("pop3", "110"),
                ("pop3", true) => ("pop3s", "995"),
                ("lmtp", _) => ("lmtp", "24"),
                ("sieve", _) => ("sieve", "4190"),
                ("submission", _) => ("submission", "587"),
                _ => null,
            };
            if (usual is { } known)
            {
                ports[known.Name] = known.Port;
            }
        }

        return ports;
    }

    /// <summary>Returns the protocol that usually has this port, or null if no protocol has it.</summary>
    public static string? ProtocolOf(string port) => Protocols.GetValueOrDefault(port);
}
