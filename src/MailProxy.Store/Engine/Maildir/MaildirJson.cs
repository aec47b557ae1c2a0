namespace MailProxy.Store.Engine.Maildir;

[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web, UseStringEnumConverter = true, RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(MaildirHead))]
internal sealed partial class MaildirJson : JsonSerializerContext;
