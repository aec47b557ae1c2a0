namespace MailProxy.Store.Engine.Transfer;

[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web, UseStringEnumConverter = true, RespectNullableAnnotations = true, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(MailItem))]
[JsonSerializable(typeof(MailRequest))]
internal sealed partial class TransferJson : JsonSerializerContext;
