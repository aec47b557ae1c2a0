using System.Text.Json;

namespace MailProxy.Nodes.Commands;

public static class CommandOutput
{
    /// <summary>Prints an error and returns the exit code.</summary>
    public static async Task<int> RefuseAsync(string sentence, int exit = 1)
    {
        await Console.Error.WriteLineAsync(sentence);
        return exit;
    }

    public static string Json(object value) => JsonSerializer.Serialize(value, OperationJson.Indented);

    public static string JsonLine(object value) => JsonSerializer.Serialize(value, OperationJson.Line);
}
