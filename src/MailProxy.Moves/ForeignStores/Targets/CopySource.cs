using System.Net;
using System.Net.Sockets;

namespace MailProxy.Moves.ForeignStores.Targets;

/// <summary>Where a Dovecot copies from, as doveadm takes it.</summary>
/// <param name="Advice">What to check if the copy does not get there.</param>
internal sealed record CopySource(string Destination, string Advice)
{
    private const string DsyncAdvice = "dsync. Check that port, doveadm_password and ssl_client_ca_file (docs/dovecot.md)";

    public static Task<CopySource> FindAsync(Account source, Doveadm target, CancellationToken stop) =>
        FindAsync(source.Node.Candidates[0], source.CertificateName, source.Doveadm, target, stop);

    /// <param name="certificateName">The source's name in Stores:Access, or null.</param>
    public static async Task<CopySource> FindAsync(
        StoreCandidate server, string? certificateName, Doveadm? source, Doveadm target, CancellationToken stop)
    {
        if (server.Upkeep.Dsync is not { } port)
        {
            return new("imapc:", "imapc. Check imapc_host and the other lines of docs/moving-in.md");
        }

        if (!IPAddress.TryParse(server.Address, out var address) || address.AddressFamily != AddressFamily.InterNetworkV6)
        {
            return new($"tcps:{server.Address}:{port}", DsyncAdvice);
        }

        var targetVersion = await target.VersionAsync(stop);
        return OfIpV6(address, port, certificateName, source is null ? null : await source.VersionAsync(stop), targetVersion);
    }

    /// <summary>
    /// Both versions take the text before the last colon for the name of the certificate, and send it by SNI. To connect, 2.3 needs brackets
    /// around an address, and 2.4 needs none. 2.4 refuses SNI with brackets (dsync_connect_tcp, connection_is_valid_dns_name).
    /// </summary>
    public static CopySource OfIpV6(IPAddress address, int port, string? certificateName, DovecotVersion? source, DovecotVersion target)
    {
        if (target != DovecotVersion.V23)
        {
            return new($"tcps:{address}:{port}", DsyncAdvice);
        }

        if (source is null or DovecotVersion.V23)
        {
            return new(
                $"tcps:[{address}]:{port}",
                $"{DsyncAdvice}. Dovecot 2.3 needs the DNS name [{address}] in that certificate, or else a store that is registered by its host name");
        }

        const string Why = "dsync. Dovecot 2.3 reaches a Dovecot 2.4 by IPv6 only by a host name";
        return certificateName is null
            ? new($"tcps:[{address}]:{port}", $"{Why}, so register that store by its name")
            : new($"tcps:{certificateName}:{port}", $"{Why}, so add this line to /etc/hosts at the Dovecot 2.3: {address} {certificateName}");
    }
}
