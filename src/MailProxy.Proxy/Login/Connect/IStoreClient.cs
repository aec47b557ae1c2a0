namespace MailProxy.Proxy.Login.Connect;

/// <summary>The client for whom the proxy connects to a store. <see cref="SessionContext"/> describes the members.</summary>
internal interface IStoreClient
{
    ulong Number { get; }

    MailProtocol Protocol { get; }

    IPEndPoint? Client { get; }

    IPEndPoint? Local { get; }

    int TimeToLive { get; }

    string Helo { get; }

    ClientName? ClientName { get; set; }

    string? DirectoryHome { get; set; }

    RouteDecision? Route { get; set; }

    LoginTranscript? Transcript { get; }

    long EnteredAt { get; }

    /// <summary>True if the client's connection has a thread, which the store's connection then shares.</summary>
    bool HasHome { get; }

    void Enter(SessionPhase phase);

    ValueTask ReturnHomeAsync();
}
