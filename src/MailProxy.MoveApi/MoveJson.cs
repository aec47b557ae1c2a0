using System.Text.Json;

namespace MailProxy.MoveApi;

/// <summary>Reads and writes the JSON of the stores' move API, without reflection.</summary>
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, UseStringEnumConverter = true)]
[JsonSerializable(typeof(UserMoveState))]
[JsonSerializable(typeof(HoldRequest))]
[JsonSerializable(typeof(PullRequest))]
[JsonSerializable(typeof(PullProgress))]
[JsonSerializable(typeof(ActivateRequest))]
[JsonSerializable(typeof(FenceRequest))]
[JsonSerializable(typeof(StoreUserPage))]
[JsonSerializable(typeof(NewcomersRequest))]
[JsonSerializable(typeof(NewcomersState))]
[JsonSerializable(typeof(MoveProblem))]
[JsonSerializable(typeof(PushedMailbox))]
[JsonSerializable(typeof(PushEnd))]
[JsonSerializable(typeof(StoreTotals))]
[JsonSerializable(typeof(ExportHead))]
[JsonSerializable(typeof(ExportUids))]
[JsonSerializable(typeof(DeletionRequest))]
[JsonSerializable(typeof(DeletionResult))]
[JsonSerializable(typeof(KeptCopies))]
[JsonSerializable(typeof(DigestPage))]
[JsonSerializable(typeof(ListedPage))]
[JsonSerializable(typeof(SetAsideFile[]))]
public sealed partial class MoveJson : JsonSerializerContext;
