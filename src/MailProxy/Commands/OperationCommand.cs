using System.CommandLine.Parsing;
using MailProxy.Operations.Parameters;

namespace MailProxy.Commands;

/// <summary>The command of a row in <see cref="OperationTable"/>. It reads the command line, and prints the answers.</summary>
internal sealed class OperationCommand : Command
{
    private readonly Dictionary<Parameter, Symbol> _symbols = [];
    private readonly ConfigArguments _config = ConfigArguments.OfOperator();
    private readonly Option<bool> _json = new("--json");
    private readonly Option<bool> _watch = new(WatchLoop.Flag) { Description = "Repeat every 2 s." };

    private OperationCommand(Operation operation)
        : base(operation.Command.Split(' ')[^1], operation.Description)
    {
        Operation = operation;
        foreach (var parameter in operation.Parameters)
        {
            _symbols[parameter] = parameter.Rules is ArgumentAttribute ? AddArgument(parameter) : AddOption(parameter);
        }

        _json.Description = operation.TellsProgress ? "One JSON object a line instead of text." : "JSON instead of text.";
        Options.Add(_json);
        if (operation is { Effect: Effect.Looks, TellsProgress: false })
        {
            Options.Add(_watch);
        }

        _config.AddTo(this);
        Validators.Add(result =>
        {
            // The library itself names a missing argument.
            if (_symbols.Keys.All(parameter => !parameter.IsRequired || Given(result, parameter) is not null) && Bind(result).Problem is { } problem)
            {
                result.AddError(problem);
            }
        });
        SetAction((parsed, _) => RunHereAsync(parsed, Console.Out, Console.Error));
    }

    public Operation Operation { get; }

    /// <summary>The name of the person at this terminal, as <c>name@machine</c>.</summary>
    public static string Operator =>
        $"{(Environment.GetEnvironmentVariable("SUDO_USER") is { Length: > 0 } caller ? caller : Environment.UserName)}@{Environment.MachineName}";

    /// <summary>Adds the command of each operation. A command that only groups others, such as <c>user</c>, must be there already.</summary>
    public static void AddAll(RootCommand root)
    {
        foreach (var operation in OperationTable.All)
        {
            operation.Command.Split(' ')[..^1].Aggregate((Command)root, (parent, name) => parent.Subcommands.First(command => command.Name == name))
                .Subcommands.Add(new OperationCommand(operation));
        }
    }

    public bool IsWatched(ParseResult parsed) => parsed.GetValue(_watch);

    public Request RequestOf(ParseResult parsed) => Bind(parsed.CommandResult).Request;

    public AnswerPrinter PrinterFor(ParseResult parsed, TextWriter output, TextWriter errors) => new(Operation, parsed.GetValue(_json), output, errors);

    private (Request Request, string? Problem) Bind(CommandResult result) => Operation.Bind(parameter => Given(result, parameter));

    private string[]? Given(CommandResult result, Parameter parameter) => ResultOf(result, _symbols[parameter]) is { } given
        && given is OptionResult { Implicit: false } or ArgumentResult { Tokens.Count: > 0 } ? [.. given.Tokens.Select(token => token.Value)] : null;

    private static SymbolResult? ResultOf(CommandResult result, Symbol symbol) =>
        symbol is Argument argument ? result.GetResult(argument) : result.GetResult((Option)symbol);

    private Argument AddArgument(Parameter parameter)
    {
        Argument argument = parameter.IsList
            ? new Argument<string[]>(parameter.Word) { Arity = ArgumentArity.ZeroOrMore }
            : new Argument<string>(parameter.Word) { Arity = parameter.IsRequired ? ArgumentArity.ExactlyOne : ArgumentArity.ZeroOrOne };
        argument.Description = parameter.Rules.Description;
        Arguments.Add(argument);
        return argument;
    }

    private Option AddOption(Parameter parameter)
    {
        Option option = parameter.Type == typeof(bool) ? new Option<bool>(parameter.Word)
            : parameter.IsList ? new Option<string[]>(parameter.Word)
            : parameter.Default is { } usual ? new Option<string>(parameter.Word) { DefaultValueFactory = _ => usual is Enum ? $"{usual}".ToLowerInvariant() : $"{usual}" }
            : new Option<string>(parameter.Word);
        option.Description = parameter.Rules.Description;
        option.HelpName = parameter.Values.Count > 0 || parameter.Type == typeof(bool) ? null
            : ((OptionAttribute)parameter.Rules).Placeholder ?? (parameter.Type == typeof(int) ? "NUMBER" : parameter.IsList ? "LIST" : parameter.Name.ToUpperInvariant());
        if (parameter.Values.Count > 0)
        {
            option.CompletionSources.Add([.. parameter.Values]);
        }

        Options.Add(option);
        return option;
    }

    public async Task<int> RunHereAsync(ParseResult parsed, TextWriter output, TextWriter errors)
    {
        var (request, printer) = (RequestOf(parsed), PrinterFor(parsed, output, errors));
        var isChange = Operation.Effect == Effect.Changes && !request.OnlyLooks;
        using var interrupts = new Interrupts(Operation.Interruption, printer.Remarks);
        await using var cluster = new ClusterView(
            new ConfigurationFile(_config.File(parsed), _config.IsNamed(parsed)),
            () => ClusterConfiguration.Load(isChange ? _config.AnnouncedFile(parsed) : _config.File(parsed), _config.Overrides(parsed)), null, errors);
        var call = new OperationCall
        {
            Operator = Operator,
            IsInTerminal = true,
            Cluster = cluster,
            Report = printer.Print,
            Notes = errors,
            Remarks = printer.Remarks,
            ReadPassword = PasswordPrompt.Read,
            Stop = interrupts.First,
            Abandon = interrupts.Second,
        };
        return await printer.EndAsync(TerminalAudit.RunAsync(Operation, request, call));
    }
}
