namespace MailProxy.Directory;

public static class PasswordFile
{
    /// <summary>
    /// Checks that a password can be read from the file. Returns null if so, and otherwise the reason. The reason is a sentence without its full stop.
    /// </summary>
    public static string? FindProblem(string path) => SecretFile.FindProblem(path);

    public static string Read(string path) => SecretFile.CurrentPassword(path);
}
