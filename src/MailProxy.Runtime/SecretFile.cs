using System.Collections.Concurrent;

namespace MailProxy.Runtime;

/// <summary>
/// Reads files with passwords and tokens: UTF-8, or UTF-16 with a byte order mark, and any line ends. All projects read them here, so that
/// both ends of a connection get the same secret from the same file.
/// </summary>
public static class SecretFile
{
    private static readonly ConcurrentDictionary<string, IReadOnlyList<string>> LastGood = new(StringComparer.Ordinal);

    /// <summary>Returns the whole text, without white space around it.</summary>
    public static string Text(string path) => File.ReadAllText(path).Trim();

    /// <summary>Returns the first lines that are not blank, with all their blanks. A file may have two secrets, and a third line is one too many.</summary>
    public static List<string> Lines(string path) => [.. File.ReadLines(path).Where(line => !string.IsNullOrWhiteSpace(line)).Take(3)];

    /// <summary>Returns the first of <see cref="Lines"/>, or an empty string if there is none.</summary>
    public static string Line(string path) => Lines(path).FirstOrDefault("");

    /// <summary>Returns <see cref="Line"/> without the blanks at its end, which nobody sees in an editor.</summary>
    public static string Password(string path) => Line(path).TrimEnd();

    /// <summary>
    /// Returns <see cref="Password"/>. While the file gives no password, returns the last one that it gave. A node logs that, because it follows these files.
    /// </summary>
    public static string CurrentPassword(string path) => CurrentPasswords(path)[0];

    /// <summary>The same, and after it the file's second line if it has one.</summary>
    public static IReadOnlyList<string> CurrentPasswords(string path)
    {
        try
        {
            string[] passwords = [.. Lines(path).Take(2).Select(line => line.TrimEnd()).DefaultIfEmpty("")];
            return passwords[0].Length > 0 && IsText(passwords[0]) ? LastGood[path] = passwords : LastGood.GetValueOrDefault(path, passwords);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException && LastGood.ContainsKey(path))
        {
            return LastGood[path];
        }
    }

    /// <summary>Returns false for what was read from a file in another encoding, or from a file of random octets.</summary>
    public static bool IsText(string secret) => !secret.AsSpan().ContainsAny('\uFFFD', '\0');

    /// <summary>Returns why the file gives no password, as a sentence without its full stop. Returns null if it gives one.</summary>
    public static string? FindProblem(string path)
    {
        try
        {
            var password = Password(path);
            return password.Length == 0 ? $"'{path}' is empty: its first line is the password"
                : IsText(password) ? null
                : $"'{path}' is not text in UTF-8: save it as UTF-8";
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return $"'{path}' cannot be read: {exception.Message}";
        }
    }
}
