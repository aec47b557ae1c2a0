namespace MailProxy.Store.Engine.Filters;

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(UserScripts))]
internal sealed partial class FilterJson : JsonSerializerContext;
