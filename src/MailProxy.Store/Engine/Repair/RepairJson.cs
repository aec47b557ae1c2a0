using MailProxy.Store.Engine.Copies;

namespace MailProxy.Store.Engine.Repair;

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, UseStringEnumConverter = true, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault)]
[JsonSerializable(typeof(ReachMark))]
[JsonSerializable(typeof(Setback))]
[JsonSerializable(typeof(SkippedNumbers))]
[JsonSerializable(typeof(ImmutableList<Term>))]
internal sealed partial class RepairJson : JsonSerializerContext;
