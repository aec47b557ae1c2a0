namespace MailProxy.Store.Engine.Filters;

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(UserScripts))]
[JsonSerializable(typeof(KeptUidls))]
internal sealed partial class FilterJson : JsonSerializerContext;
