namespace MailProxy.Commands;

/// <summary>Reads a password from the terminal without showing it. If standard input is redirected, reads a line from there.</summary>
internal static class PasswordPrompt
{
    /// <summary>Returns the password in UTF-8, or null if there was no input.</summary>
    public static byte[]? Read(string prompt)
    {
        if (Console.IsInputRedirected)
        {
            return Console.In.ReadLine() is { } line ? Encoding.UTF8.GetBytes(line) : null;
        }

        // Reading KeyAvailable switches off the terminal's echo. The echo must be off before the prompt appears.
        _ = Console.KeyAvailable;
        Console.Error.Write(prompt);
        var typed = new StringBuilder();
        while (true)
        {
            var key = Console.ReadKey(intercept: true);
            switch (key.Key)
            {
                case ConsoleKey.Enter:
                    Console.Error.WriteLine();
                    var octets = Encoding.UTF8.GetBytes(typed.ToString());
                    typed.Clear();
                    return octets;
                case ConsoleKey.Backspace when typed.Length > 0:
                    typed.Length--;
                    break;
                case ConsoleKey.Backspace:
                    break;
                default:
                    typed.Append(key.KeyChar);
                    break;
            }
        }
    }
}
