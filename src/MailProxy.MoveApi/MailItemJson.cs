namespace MailProxy.MoveApi;

[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web, UseStringEnumConverter = true, RespectNullableAnnotations = true, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(MailItem))]
[JsonSerializable(typeof(SetAsideFile))]
internal sealed partial class MailItemJson : JsonSerializerContext;
