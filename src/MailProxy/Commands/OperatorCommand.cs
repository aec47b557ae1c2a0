using System.Text.Encodings.Web;
using System.Text.Json.Serialization;

namespace MailProxy.Commands;

/// <summary>Helpers that all operators' commands share: options, the configuration, requests to the proxies, error messages and JSON.</summary>
internal static class OperatorCommand
{
    private static readonly JsonSerializerOptions JsonSettings = new()
    {
        WriteIndented = true,
        PropertyNamingPolicy = JsonNamingPolicy.CamelCase,
        Converters = { new JsonStringEnumConverter(JsonNamingPolicy.CamelCase) },

        // The relaxed encoder keeps user names readable, and is unsafe only in web pages.
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    private static readonly JsonSerializerOptions LineSettings = new(JsonSettings) { WriteIndented = false };

    /// <summary>
    /// Adds the options <c>--json</c>, <c>--config</c> and <c>--set</c> to a command. Before the command runs, the proxy's configuration is read. Errors are
    /// printed on standard error as one sentence.
    /// </summary>
    /// <param name="run">Runs the command and returns the exit code. The third argument is true if <c>--json</c> was given.</param>
    /// <param name="isChange">
    /// True if the command changes something. Such a command prints the path of the configuration file, unless the operator named the file.
    /// </param>
    /// <param name="config">The options --config and --set. Pass them if the command's own code reads them too; otherwise pass null.</param>
    public static Command WithConfig(
        Command command, Func<ParseResult, ProxyConfig, bool, CancellationToken, Task<int>> run, bool isChange = false, ConfigArguments? config = null)
    {
        var arguments = config ?? ConfigArguments.OfOperator();
        var json = new Option<bool>("--json") { Description = "JSON instead of text." };
        command.Options.Add(json);
        arguments.AddTo(command);
        command.SetAction(async (parsed, stop) =>
        {
            try
            {
                var file = isChange ? arguments.AnnouncedFile(parsed) : arguments.File(parsed);
                return await run(parsed, OperatorConfig.Load(file, arguments.Overrides(parsed)), parsed.GetValue(json), stop);
            }
            catch (ConsulException exception)
            {
                return await RefuseAsync($"Consul gave no usable answer: {exception.Message}");
            }
            catch (Exception exception) when (exception is InvalidConfigurationException or CertificateFileException or MoveException)
            {
                return await RefuseAsync(exception.Message);
            }
            catch (OperationCanceledException) when (stop.IsCancellationRequested)
            {
                return await RefuseAsync("Interrupted.");
            }
        });
        return command;
    }

    /// <summary>Does the same as <see cref="WithConfig"/>, for a command that sends requests to the proxies.</summary>
    public static Command WithProxies(
        Command command, Func<ParseResult, ProxyNodes, bool, CancellationToken, Task<int>> run, bool isChange = false, ConfigArguments? config = null) =>
        WithConfig(
            command,
            async (parsed, loaded, isJson, stop) =>
            {
                using var nodes = new ProxyNodes(loaded);
                return await run(parsed, nodes, isJson, stop);
            },
            isChange,
            config);

    /// <summary>Prints an error and returns the exit code 1.</summary>
    public static async Task<int> RefuseAsync(string sentence)
    {
        await Terminal.Error.WriteLineAsync(sentence);
        return 1;
    }

    /// <summary>Prints that Consul lists no running proxy, or no proxy with this name.</summary>
    public static Task<int> NoProxyAsync(string? node) => RefuseAsync(node is null
        ? "Consul lists no running proxy: none runs, or this token may not read mailproxy/proxies/."
        : $"There is no running proxy '{node}'. To list all: mailproxy proxies");

    /// <summary>
    /// Prints the proxies' answers, then the names of those that did not answer. Returns the exit code 1 if a proxy did not answer, or if no proxy runs.
    /// </summary>
    /// <param name="text">Returns the answers as text or JSON. The function is called only if there is a proxy.</param>
    /// <param name="node">The name of the only proxy that was asked; null if all were asked.</param>
    public static async Task<int> TellAsync<T>(IReadOnlyList<NodeAnswer<T>> answers, Func<string> text, string? node = null)
        where T : class
    {
        if (answers.Count == 0)
        {
            return await NoProxyAsync(node);
        }

        Terminal.Out.WriteLine(text());
        return await TellUnansweredAsync(answers);
    }

    /// <summary>Prints the names of proxies that did not answer. Returns the exit code 0 if all proxies have answered, else 1.</summary>
    public static async Task<int> TellUnansweredAsync<T>(IEnumerable<NodeAnswer<T>> answers)
        where T : class
    {
        var exit = 0;
        foreach (var answer in answers.Where(answer => answer.Problem is not null))
        {
            exit = await RefuseAsync($"{answer.Proxy.Node} does not answer, so this list is incomplete: {answer.Problem}");
        }

        return exit;
    }

    /// <summary>Returns the proxies that did not answer, for the JSON output.</summary>
    public static IEnumerable<object> Unanswered<T>(IEnumerable<NodeAnswer<T>> answers)
        where T : class =>
        answers.Where(answer => answer.Problem is not null).Select(answer => new { node = answer.Proxy.Node, problem = answer.Problem });

    public static string Json(object value) => JsonSerializer.Serialize(value, JsonSettings);

    /// <summary>Serializes an object as one line of JSON, for commands that print several objects.</summary>
    public static string JsonLine(object value) => JsonSerializer.Serialize(value, LineSettings);
}
