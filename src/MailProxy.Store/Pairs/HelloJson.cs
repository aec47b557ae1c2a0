namespace MailProxy.Store.Pairs;

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, UseStringEnumConverter = true, RespectNullableAnnotations = true)]
[JsonSerializable(typeof(PairHello))]
internal sealed partial class HelloJson : JsonSerializerContext;
