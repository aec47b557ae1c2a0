using System.Text.Json.Serialization;

namespace MailProxy.Operations.Admin;

/// <summary>An error of the API below <c>/api/v1</c> (RFC 9457).</summary>
/// <param name="Title">The kind of error. All errors with the same status have the same title.</param>
/// <param name="Detail">What went wrong, or how to correct the request.</param>
/// <param name="ExitCode">The exit code of the command that the request ran; null if it ran none.</param>
public sealed record AdminProblem(int Status, string Title, string Detail,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] int? ExitCode = null)
{
    public const string ContentType = "application/problem+json";

    /// <summary>The JSON of a command that has ended with a result, but not well. Otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public System.Text.Json.JsonElement? Result { get; init; }
}
