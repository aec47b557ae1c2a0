namespace MailProxy.Routing.Consul.Client;

/// <summary>Like <see cref="ConsulJson"/>, for the requests that are seldom sent.</summary>
[JsonSourceGenerationOptions(
    PropertyNameCaseInsensitive = true, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(List<AclRight>))]
[JsonSerializable(typeof(List<AclToken>))]
[JsonSerializable(typeof(BareNode))]
[JsonSerializable(typeof(CatalogRegistration))]
[JsonSerializable(typeof(CatalogRemoval))]
internal sealed partial class SetupJson : JsonSerializerContext;
