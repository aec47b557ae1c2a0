using System.ComponentModel.DataAnnotations;
using MailProxy.Logging;
using MailProxy.Nodes.Configuration;
using MailProxy.Nodes.Reloading;
using MailProxy.Store.Access;
using MailProxy.Store.Moves;
using MailProxy.Store.Pop3;
using MailProxy.Transport.Linux;

namespace MailProxy.Store.Hosting;

/// <summary>The configuration of a reference store. The file config/store.json shows every section.</summary>
public sealed class StoreConfig : INodeConfig
{
    /// <summary>Name and address of this node.</summary>
    [Required, RestartOnly]
    public NodeOptions Node { get; set; } = new();

    /// <summary>
    /// How LMTP and POP3 connections are handled. linux: io_uring (epoll where the system does not allow it) and OpenSSL. epoll: the same without io_uring.
    /// portable: .NET's sockets and TLS. auto: linux where it works, otherwise portable. Other protocols always use portable.
    /// </summary>
    [RestartOnly]
    public TransportKind Transport { get; set; } = TransportKind.Auto;

    /// <summary>Where the mail is kept, and the limits for messages and mailboxes.</summary>
    [Required, RestartOnly]
    public StoreOptions Store { get; set; } = new();

    /// <summary>Addresses at which proxies connect. At least one.</summary>
    [Required, RestartOnly]
    public List<StoreListenerOptions> Listeners { get; set; } = [];

    /// <summary>
    /// Certificate of this store, and the CAs of the proxies' certificates. Needed if a listener uses TLS. A node that started without a certificate must be
    /// restarted to use one.
    /// </summary>
    public TlsOptions Tls { get; set; } = new(takesCrls: false);

    /// <summary>How the store recognises proxies: by certificate, by token or by a master account. A proxy can log in as any user.</summary>
    [Required, RestartOnly]
    public AccessOptions Access { get; set; } = new();

    /// <summary>How often users may look for mail by POP3.</summary>
    [RestartOnly]
    public Pop3Options Pop3 { get; set; } = new();

    /// <summary>How this store copies users from other stores.</summary>
    [RestartOnly]
    public MoveOptions Moves { get; set; } = new();

    /// <summary>A second node that has a copy of all mail, and takes over automatically.</summary>
    [RestartOnly]
    public PairOptions Pair { get; set; } = new();

    /// <summary>Connection to Consul, where this store registers itself. Settings that are left empty come from Consul's own environment variables.</summary>
    [RestartOnly]
    public ConsulOptions Consul { get; set; } = new();

    /// <summary>The store's figures for Prometheus.</summary>
    [RestartOnly]
    public StoreMetricsOptions Metrics { get; set; } = new();

    /// <summary>What is logged. The log always goes to standard output.</summary>
    public LogOptions Log { get; set; } = new();

    internal bool UsesTls => Listeners.Exists(listener => listener.Tls != ListenerTlsMode.None);

    IList<string> INodeConfig.Warnings { get; } = [];

    public IEnumerable<string> Validate()
    {
        var errors = SettingRanges.Validate(this).ToList();
        errors.AddRange(Node.Validate(nameof(Node)));
        if (Transport is TransportKind.Linux or TransportKind.Epoll && LinuxSupport.Problem is { } problem)
        {
            errors.Add($"{nameof(Transport)}: {problem}");
        }

        errors.AddRange(Store.Validate(nameof(Store)));
        if (Listeners.Count == 0)
        {
            errors.Add($"{nameof(Listeners)}: add at least one listener; without one no proxy can connect.");
        }

        for (var i = 0; i < Listeners.Count; i++)
        {
            errors.AddRange(Listeners[i].Validate($"{nameof(Listeners)}:{i}"));
        }

        if (UsesTls)
        {
            errors.AddRange(Tls.Validate(nameof(Tls)));
        }

        if (Tls.TicketKeys is not null)
        {
            errors.Add($"{nameof(Tls)}:{nameof(Tls.TicketKeys)}: stores do not share session tickets; remove this setting.");
        }

        if (Tls.OcspStapling)
        {
            errors.Add($"{nameof(Tls)}:{nameof(Tls.OcspStapling)}: proxies do not ask stores for OCSP answers; remove this setting.");
        }

        if (Tls is { Certificate: null, Folder: not null })
        {
            errors.Add($"{nameof(Tls)}:{nameof(Tls.Certificate)}: a store needs this setting, even with {nameof(Tls.Folder)}.");
        }

        errors.AddRange(Access.Validate(nameof(Access)));
        if (Access.TrustedClients.Count > 0 && string.IsNullOrEmpty(Tls.ClientAuthorities))
        {
            errors.Add($"{nameof(Tls)}:ClientAuthorities: proxies are trusted by certificate, so name the PEM file of the CAs that sign theirs.");
        }

        var modes = Listeners.Where(listener => listener.Protocol != StoreProtocol.Http).Select(listener => listener.Tls).Distinct().ToList();
        if (modes.Count > 1)
        {
            errors.Add($"{nameof(Listeners)}: IMAP, POP3, LMTP and ManageSieve listeners must share one Tls mode: Consul has one TLS mode for a whole store, and proxies use it for every port.");
        }
        else if (Listeners.Exists(
            listener => listener.Protocol == StoreProtocol.Http
                && listener.Tls == (modes is [ListenerTlsMode.None] ? ListenerTlsMode.Implicit : ListenerTlsMode.None)))
        {
            errors.Add($"{nameof(Listeners)}: HTTP and the other listeners must either all use TLS or all do without it: Consul has one TLS mode for a whole store, and proxies use it for every port. Set Tls to implicit for all of them.");
        }

        if (Access.TrustedStores.Count > 0 && string.IsNullOrEmpty(Tls.ClientAuthorities))
        {
            errors.Add($"{nameof(Tls)}:ClientAuthorities: other stores are trusted by certificate, so name the PEM file of the CAs that sign theirs.");
        }

        errors.AddRange(SettingRanges.Validate(Pop3, nameof(Pop3)));
        errors.AddRange(SettingRanges.Validate(Pair, nameof(Pair)));
        if (Pair.Role != PairRole.None && Store.Engine != EngineKind.Database
            && (UsesTls ? Access.TrustedStores.Count == 0 : !IPAddress.TryParse(Node.ReachableAddress, out var own) || !IPAddress.IsLoopback(own)))
        {
            errors.Add($"{nameof(Pair)}:{nameof(Pair.Role)}: the standby gets all mail, so use TLS on the listeners, and name both nodes' certificates in Access:TrustedStores.");
        }

        errors.AddRange(Moves.Validate(nameof(Moves)));
        errors.AddRange(Metrics.Validate(nameof(Metrics)));
        errors.AddRange(Consul.Validate(nameof(Consul)));
        errors.AddRange(UnusedCrls.Find(this, Consul).Except(errors).ToList());
        return errors;
    }
}

public sealed class StoreMetricsOptions
{
    /// <summary>Address (ip:port) at which Prometheus reads /metrics, without a token. Use an internal address. Empty: none.</summary>
    public string Listen { get; set; } = "";

    internal IPEndPoint? EndPoint => IPEndPoint.TryParse(Listen, out var endPoint) && endPoint.Port > 0 ? endPoint : null;

    public IEnumerable<string> Validate(string path) =>
        Listen.Length > 0 && EndPoint is null ? [$"{path}:{nameof(Listen)}: '{Listen}' is not an address; write ip:port, such as 192.0.2.21:8081."] : [];
}
