namespace MailProxy.Moves;

/// <summary>
/// The input and output of an operator's command. Normally the command uses the console. A proxy can also run the command for a client of the admin API. The
/// output then goes to that client.
/// </summary>
internal static class Terminal
{
    private static readonly AsyncLocal<RemoteTerminal?> Remote = new();

    public static TextWriter Out => Remote.Value?.Out ?? Console.Out;

    public static TextWriter Error => Remote.Value?.Error ?? Console.Error;

    /// <summary>True if a proxy runs the command for a client of its admin API.</summary>
    public static bool IsRemote => Remote.Value is not null;

    /// <summary>The command's input from a pipe, a file or a client of the admin API. Null if the input comes from the keyboard.</summary>
    public static TextReader? Input => Remote.Value?.Input ?? (Console.IsInputRedirected ? Console.In : null);

    /// <summary>The person who runs the command, as <c>name@machine</c>.</summary>
    public static string Operator
    {
        get
        {
            var name = Environment.GetEnvironmentVariable("SUDO_USER") is { Length: > 0 } caller ? caller : Environment.UserName;
            return Remote.Value?.Operator ?? $"{name}@{Environment.MachineName}";
        }
    }

    /// <summary>Redirects input and output to a client of the admin API, for the rest of the current async flow.</summary>
    public static void Use(RemoteTerminal remote) => Remote.Value = remote;
}

/// <param name="Operator">The name of the remote operator, which is written into the locks and records of moves.</param>
internal sealed record RemoteTerminal(TextWriter Out, TextWriter Error, TextReader Input, string Operator);
