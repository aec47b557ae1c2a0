namespace MailProxy.Directory;

public static class PasswordFile
{
    /// <summary>
    /// Checks that a password can be read from the file. Returns null if so, and otherwise the reason. The reason is a sentence without its full stop.
    /// </summary>
    public static string? FindProblem(string path)
    {
        try
        {
            return Read(path).Length > 0 ? null : $"'{path}' is empty: its first line is the password";
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return $"'{path}' cannot be read: {exception.Message}";
        }
    }

    public static string Read(string path) => System.IO.File.ReadLines(path).FirstOrDefault("").TrimEnd();
}
