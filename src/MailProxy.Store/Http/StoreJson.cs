namespace MailProxy.Store.Http;

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(MailSummary))]
[JsonSerializable(typeof(MovedUserPage))]
internal sealed partial class StoreJson : JsonSerializerContext;
