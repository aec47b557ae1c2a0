namespace MailProxy.Store.Pairs;

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(PairRecord))]
public sealed partial class PairJson : JsonSerializerContext;
