namespace MailProxy.Operations;

/// <summary>A row of <see cref="OperationTable"/>: something that an operator can do by a command, by the admin API and in the web console.</summary>
/// <param name="Command">The command without the program's name, such as <c>user move</c>.</param>
/// <param name="Description">The text in the command's help.</param>
internal sealed record Operation(
    string Command, string Description, Effect Effect, Type RequestType, Type AnswerType, Func<OperationCall, Request, Task<Answer>> Method,
    IReadOnlyList<ApiRoute> Routes)
{
    public JsonSerializerOptions Json { get; init; } = OperationJson.Indented;

    /// <summary>True if the admin API can send the operation's reports as events. Without events, its answer is the last report.</summary>
    public bool TellsProgress { get; init; }

    public Interruption Interruption { get; init; }

    /// <summary>The exit code for wrong usage and for a failure, if these are not the usual 2 and 1.</summary>
    public int? FailureCode { get; init; }

    /// <summary>True if a node runs this as a job, which outlives its client.</summary>
    public bool IsJob => Interruption != Interruption.EndsProcess;

    /// <summary>The role that may ask for this, unless a request only looks.</summary>
    public AdminRole LeastRole { get; init; } = Effect == Effect.Looks ? AdminRole.Reader : AdminRole.Operator;

    public IReadOnlyList<Parameter> Parameters => Parameter.Of(RequestType);

    public static Operation Of<TRequest, TAnswer>(
        string command, string description, Effect effect, Func<OperationCall, TRequest, Task<TAnswer>> method, params ApiRoute[] routes)
        where TRequest : Request<TAnswer>
        where TAnswer : Answer =>
        new(command, description, effect, typeof(TRequest), typeof(TAnswer), async (call, request) => await method(call, (TRequest)request), routes);

    /// <summary>True if the read-only token may not ask for this. Such a request gets a line in the audit log.</summary>
    public bool IsAudited(Request request) => Effect != Effect.Looks && !request.OnlyLooks;

    /// <summary>Makes a request from texts. Returns a sentence instead, if a value is wrong.</summary>
    /// <param name="given">Returns the texts that were given for a parameter, or null if it was left out.</param>
    public (Request Request, string? Problem) Bind(Func<Parameter, IReadOnlyList<string>?> given)
    {
        var request = (Request)Activator.CreateInstance(RequestType)!;
        string? problem = null;
        foreach (var parameter in Parameters)
        {
            if (given(parameter) is { } texts && parameter.Set(request, texts) is { } wrong)
            {
                problem ??= wrong;
            }
        }

        return (request, problem ?? request.Problem());
    }

    /// <summary>Makes a request from <see cref="TextsOf"/>. Returns null if a node may not or cannot run it.</summary>
    public Request? Bind(IReadOnlyDictionary<string, string> texts) =>
        texts.Keys.All(name => Parameters.Any(parameter => parameter.Name == name && !parameter.Rules.IsLocal))
        && Parameters.All(parameter => !parameter.IsRequired || texts.ContainsKey(parameter.Name))
        && Bind(parameter => texts.GetValueOrDefault(parameter.Name) is { } text ? [text] : null) is (var request, null) ? request : null;

    /// <summary>Returns the parameters that do not have their default, by name.</summary>
    public IReadOnlyDictionary<string, string> TextsOf(Request request) =>
        Parameters.Where(parameter => parameter.TextOf(request) is not null).ToDictionary(parameter => parameter.Name, parameter => parameter.TextOf(request)!);

    /// <summary>Returns the command line that asks for the same.</summary>
    public string WordsOf(Request request) => string.Join(
        ' ', [Command, .. Parameters.OrderBy(parameter => parameter.Rules is OptionAttribute).Select(parameter => parameter.WordOf(request)).OfType<string>()]);

    /// <summary>Returns null if the answer has no JSON.</summary>
    public string? JsonOf(Answer answer) => answer.Body is { } body ? ControlCharacters.EscapeInJson(JsonSerializer.Serialize(body, Json)) : null;

    /// <exception cref="OperationException">The operation was refused, has failed, or was interrupted.</exception>
    public async Task<Answer> RunAsync(OperationCall call, Request request)
    {
        try
        {
            return await Method(call, request);
        }
        catch (ConsulException exception)
        {
            throw new OperationException(call.Cluster.Explain($"Consul gave no usable answer: {exception.Message}", exception), exception);
        }
        catch (Exception exception) when (exception is CertificateFileException or MoveException)
        {
            throw new OperationException(call.Cluster.Explain(exception.Message, exception), exception);
        }
        catch (OperationCanceledException exception) when (call.Stop.IsCancellationRequested)
        {
            throw new OperationException("Interrupted.", exception);
        }
    }
}

internal enum Effect
{
    Looks,
    Changes,
    ShowsMail, // Changes nothing, but needs the same rights as a change.
    TriesPassword, // Changes nothing, but needs the same rights as a change.
}

/// <summary>What Ctrl-C does to a command.</summary>
internal enum Interruption
{
    EndsProcess,
    Stops, // The command stops, and can be repeated. A second Ctrl-C ends the process.
    StopsMove, // The command stops, and says how the move can be resumed. A second Ctrl-C ends the process.
    FinishesMoves, // The command finishes the moves that have begun. A second Ctrl-C leaves them unfinished, and a third ends the process.
}
