using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;

namespace MailProxy.Hosting.Api;

/// <summary>The answer to a request without streaming: the command's JSON output, or its error.</summary>
/// <param name="Json">The output; null if the command failed.</param>
/// <param name="Problem">The error; null if the command succeeded.</param>
internal sealed record CommandAnswer(string? Json, AdminProblem? Problem)
{
    public static AdminProblem ProblemOf(int status, string detail, int? exitCode = null) =>
        new(status, ReasonPhrases.GetReasonPhrase(status), detail, exitCode);

    /// <summary>Waits for the end of a command.</summary>
    /// <param name="isChange">True if the command changes something.</param>
    /// <param name="tellsProgress">True if the command prints progress lines. Only its last line is then returned.</param>
    public static async Task<CommandAnswer> ReadAsync(IAsyncEnumerable<(string Name, string Text)> events, bool isChange, bool tellsProgress)
    {
        var (output, errors, exit) = (new StringBuilder(), new StringBuilder(), 1);
        await foreach (var (name, text) in events)
        {
            if (name == AdminCommandEvents.Exit)
            {
                exit = int.Parse(text, CultureInfo.InvariantCulture);
            }
            else
            {
                (name == AdminCommandEvents.Out ? output : errors).Append(text);
            }
        }

        var json = output.ToString().Trim();
        json = tellsProgress ? json.Split('\n')[^1] : json;

        // A read-only command exits with 1 if a proxy did not answer. Its JSON is returned anyway, because the JSON reports that problem.
        if (json.Length > 0 && (exit == 0 || !isChange))
        {
            return new(json, null);
        }

        var status = exit == 2 ? StatusCodes.Status400BadRequest : StatusCodes.Status409Conflict;
        return new(null, ProblemOf(status, ErrorOf(json) ?? errors.ToString().Trim(), exit));
    }

    // Commands that move users put their error into the last line.
    private static string? ErrorOf(string json)
    {
        if (json.Length == 0)
        {
            return null;
        }

        using var last = JsonDocument.Parse(json);
        return last.RootElement.ValueKind == JsonValueKind.Object && last.RootElement.TryGetProperty("error", out var error) ? error.GetString() : json;
    }
}
