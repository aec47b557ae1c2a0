namespace MailProxy.Hosting.Api;

/// <summary>Runs a command with its standard output and error, and returns the exit code.</summary>
/// <param name="send">Sends another event, by its name and its JSON.</param>
internal delegate Task<int> EventSource(TextWriter output, TextWriter errors, Action<string, string> send);
