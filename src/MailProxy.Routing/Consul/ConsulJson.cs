namespace MailProxy.Routing.Consul;

/// <summary>
/// The source-generated JSON serializer for Consul's API. The serializer ignores the case of member names, as Go does. Go writes null for empty lists and maps,
/// so the model classes read null as an empty value. Members that are null are not sent, because Consul refuses empty durations and unknown fields. Only
/// members marked <c>JsonIgnoreCondition.Never</c> are sent as null. The command <c>mailproxy dev</c> needs this, because it imitates Consul's answers with the
/// same classes.
/// </summary>
// The generated fast path is switched off: it would write a null byte array as "", but Consul needs null.
[JsonSourceGenerationOptions(
    PropertyNameCaseInsensitive = true, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull, GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(List<KvPair>))]
[JsonSerializable(typeof(List<string>))]
[JsonSerializable(typeof(List<ServiceHealth>))]
[JsonSerializable(typeof(List<HealthCheck>))]
[JsonSerializable(typeof(List<NodeInfo>))]
[JsonSerializable(typeof(List<AgentMember>))]
[JsonSerializable(typeof(List<SessionInfo>))]
[JsonSerializable(typeof(List<TxnOperation>))]
[JsonSerializable(typeof(Dictionary<string, AgentService>))]
[JsonSerializable(typeof(Dictionary<string, HealthCheck>))]
[JsonSerializable(typeof(Dictionary<string, IReadOnlyList<string>>))]
[JsonSerializable(typeof(AgentService))]
[JsonSerializable(typeof(ServiceDefinition))]
[JsonSerializable(typeof(CheckDefinition))]
[JsonSerializable(typeof(CheckUpdate))]
[JsonSerializable(typeof(SessionDefinition))]
[JsonSerializable(typeof(SessionCreated))]
[JsonSerializable(typeof(TxnAnswer))]
[JsonSerializable(typeof(MailProxy.Routing.Consul.Snapshot.RoutingSnapshot))]
[JsonSerializable(typeof(string))]
[JsonSerializable(typeof(bool))]
internal sealed partial class ConsulJson : JsonSerializerContext;
