using System.Runtime.CompilerServices;
using MailProxy.Directory.Pipeline.Throttle;
using Microsoft.Extensions.Logging.Abstractions;

namespace MailProxy.Proxy.Sessions;

/// <summary>What sessions need in which this node itself takes messages: MX, LMTP, and submission in the mode relay.</summary>
internal sealed record RelayServices : SessionServices
{
    private readonly StrongBox<SmarthostConnector?> _newestSmarthost;

    /// <param name="before">The services before a reload of the settings. Their connections and what they remember are kept.</param>
    [SetsRequiredMembers]
    public RelayServices(SessionServices shared, SmarthostConnector? smarthost, SubmissionRates rates, RelayServices? before = null)
        : base(shared)
    {
        (Smarthost, Rates) = (smarthost, rates);
        _newestSmarthost = before?._newestSmarthost ?? new();
        _newestSmarthost.Value = smarthost;
        RelayOffers = new(Settings);
        IdleConnections = before?.IdleConnections ?? new(Time);
        PatientWaits = before?.PatientWaits ?? new();
        SpoolRoom = before?.SpoolRoom ?? new();
        PartialDeliveries = before?.PartialDeliveries ?? new(Time);
        Senders = before?.Senders ?? new(Time);
        Strangers = before?.Strangers ?? new(NullLogger.Instance, Time);
    }

    public SmarthostConnector? Smarthost { get; }

    /// <summary>The relays, CAs and account of the last reload. Mail uses these, because a session may send for days.</summary>
    public SmarthostConnector? NewestSmarthost => _newestSmarthost.Value;

    public SubmissionRates Rates { get; }

    public RelayOffers RelayOffers { get; }

    public LmtpConnectionPool IdleConnections { get; }

    public PatientWaits PatientWaits { get; }

    public SpoolRoom SpoolRoom { get; }

    public PartialDeliveries PartialDeliveries { get; }

    public SenderTally Senders { get; }

    /// <summary>Limits the fates that are told of a flood. <see cref="SessionServices.Refusals"/> logs how many are left out.</summary>
    public RefusalPace Strangers { get; }
}
