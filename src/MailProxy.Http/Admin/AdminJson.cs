using System.Text.Json.Serialization;

namespace MailProxy.Http.Admin;

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(AdminNode))]
[JsonSerializable(typeof(AdminSessionPage))]
[JsonSerializable(typeof(AdminKicked))]
[JsonSerializable(typeof(AdminReload))]
[JsonSerializable(typeof(AdminUnblocked))]
[JsonSerializable(typeof(AdminFlushed))]
[JsonSerializable(typeof(AdminUser))]
[JsonSerializable(typeof(AdminCluster))]
[JsonSerializable(typeof(AdminCertificates))]
[JsonSerializable(typeof(AdminError))]
[JsonSerializable(typeof(AdminLogins))]
[JsonSerializable(typeof(AdminTraceLine))]
[JsonSerializable(typeof(AdminCommand))]
[JsonSerializable(typeof(AdminProblem))]
[JsonSerializable(typeof(string))]
internal sealed partial class AdminJson : JsonSerializerContext;
