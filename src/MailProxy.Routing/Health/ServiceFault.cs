namespace MailProxy.Routing.Health;

/// <summary>The fault of a server that is alive, but does not serve its users at one of its services.</summary>
/// <param name="Greets">True if the service greets and then fails. False if it does not even greet.</param>
public sealed record ServiceFault([property: JsonConverter(typeof(JsonStringEnumConverter<StoreService>))] StoreService Service, bool Greets);

/// <summary>What a proxy knows about the services of a server that is alive.</summary>
/// <param name="Fault">Null if no service is known to be faulty.</param>
/// <param name="IsInDoubt">True if a service fails, but it is not known yet whether the server is to blame.</param>
public readonly record struct ServiceVerdict(ServiceFault? Fault, string Why, bool IsInDoubt)
{
    /// <summary>True if no load can be the cause of <see cref="Fault"/>.</summary>
    public bool IsDefinite { get; init; }

    /// <summary>True if a service is full.</summary>
    public bool IsFull { get; init; }

    /// <summary>True if sessions fill the server. Other services may then fail too, because they share some limits.</summary>
    public bool ExplainsAll { get; init; }
}
