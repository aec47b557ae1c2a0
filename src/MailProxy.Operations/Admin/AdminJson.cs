using System.Text.Json.Serialization;

namespace MailProxy.Operations.Admin;

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(AdminError))]
[JsonSerializable(typeof(AdminCommand))]
[JsonSerializable(typeof(AdminProblem))]
[JsonSerializable(typeof(RemoteJob))]
[JsonSerializable(typeof(string))]
internal sealed partial class AdminJson : JsonSerializerContext;
