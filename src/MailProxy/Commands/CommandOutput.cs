namespace MailProxy.Commands;

internal static class CommandOutput
{
    /// <summary>Prints an error and returns the exit code 1.</summary>
    public static async Task<int> RefuseAsync(string sentence)
    {
        await Console.Error.WriteLineAsync(sentence);
        return 1;
    }

    public static string Json(object value) => JsonSerializer.Serialize(value, OperationJson.Indented);

    public static string JsonLine(object value) => JsonSerializer.Serialize(value, OperationJson.Line);
}
