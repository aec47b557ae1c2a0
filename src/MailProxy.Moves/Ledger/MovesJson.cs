using System.Text.Json.Serialization;
using MailProxy.Moves.Jobs;

namespace MailProxy.Moves.Ledger;

/// <summary>The source-generated JSON serializer for the records of moves, plans and jobs in Consul.</summary>
[JsonSourceGenerationOptions(
    AllowDuplicateProperties = false, PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(MoveDocument))]
[JsonSerializable(typeof(Room.StoreRoom))]
[JsonSerializable(typeof(PlanDocument))]
[JsonSerializable(typeof(JobRecord))]
[JsonSerializable(typeof(PairDocument))]
[JsonSerializable(typeof(SetAsideFile[]))]
[JsonSerializable(typeof(BackupRecord[]))]
[JsonSerializable(typeof(Locating.SearchRecord[]))]
internal sealed partial class MovesJson : JsonSerializerContext;
