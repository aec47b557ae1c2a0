using System.CommandLine.Parsing;

namespace MailProxy.Commands;

/// <summary>The options of commands that move many users: <c>stores drain</c>, <c>slots rebalance</c> and <c>slots assign</c>.</summary>
internal sealed class BulkMoveArguments
{
    private const int MaxWeight = 1_000;

    private readonly ConfigArguments _config = ConfigArguments.OfOperator();
    private readonly Option<int> _parallel =
        new("--parallel")
        {
            Description = "Users that are moved at the same time, 1 to 64. A store copies at most Moves:MaxPulls of them.",
            DefaultValueFactory = _ => 8
        };
    private readonly Option<int> _rate = new("--rate") { Description = "How many moves may begin in a minute. 0: no limit." };
    private readonly Option<string?> _via =
        new("--via") { Description = "For stores without a move API: a command that copies one user's mail. It is run with user, old store and new store. Needs --users." };
    private readonly Option<FileInfo?> _users = new("--users") { Description = "For stores without a move API: a file with their users, one on each line." };
    private readonly Option<bool> _purge =
        new("--purge") { Description = "At the end of each move, delete the old copy at the old store. Does nothing with --via." };
    private readonly Option<int> _timeout =
        new("--timeout") { Description = "Seconds that a user may wait on hold before their move is undone.", DefaultValueFactory = _ => 60 };
    private readonly Option<bool> _skip =
        new("--skip-damaged") { Description = "Leave messages behind that are damaged at the old store, instead of undoing the move." };
    private readonly Option<bool> _dryRun = new("--dry-run") { Description = "Show the plan and change nothing." };
    private readonly Option<bool> _resume = new("--resume") { Description = "Continue an interrupted command." };
    private readonly Option<bool> _status = new("--status") { Description = "Show how far an earlier command is." };
    private readonly Option<bool> _json = new("--json") { Description = "One JSON object a line instead of text." };

    /// <summary>
    /// Returns the path of the configuration file. If the operator did not name the file, also prints the path, except with <c>--dry-run</c> or
    /// <c>--status</c>.
    /// </summary>
    public string File(ParseResult parsed) => parsed.GetValue(_dryRun) || parsed.GetValue(_status) ? _config.File(parsed) : _config.AnnouncedFile(parsed);

    public IReadOnlyList<string> Overrides(ParseResult parsed) => _config.Overrides(parsed);

    public bool IsJson(ParseResult parsed) => parsed.GetValue(_json);

    public void AddTo(Command command)
    {
        CommandChecks.RequireNumber(_parallel, 1, 64);
        CommandChecks.RequireNumber(_rate, 0, 100_000);
        CommandChecks.RequireNumber(_timeout, 1, 3_600);
        foreach (var option in (Option[])[_parallel, _rate, _via, _users, _purge, _skip, _timeout, _dryRun, _resume, _status, _json])
        {
            command.Options.Add(option);
        }

        _config.AddTo(command);
        command.Validators.Add(result =>
        {
            if (new[] { _dryRun, _resume, _status }.Count(result.GetValue) > 1)
            {
                result.AddError("Give only one of --dry-run, --resume and --status.");
            }

            if (result.GetValue(_skip) && (result.GetValue(_purge) || result.GetValue(_via) is not null))
            {
                result.AddError("--skip-damaged goes neither with --purge nor with --via.");
            }

            if (result.GetValue(_via) is null != (result.GetValue(_users) is null) && !result.GetValue(_status))
            {
                result.AddError("Give --via COMMAND and --users FILE together: a store without a move API cannot list its users either.");
            }
        });
    }

    public BulkMoveRequest Request(ParseResult parsed) => new()
    {
        Kind = parsed.GetValue(_dryRun) ? BulkMoveRequestKind.DryRun
            : parsed.GetValue(_resume) ? BulkMoveRequestKind.Resume
            : parsed.GetValue(_status) ? BulkMoveRequestKind.Status
            : BulkMoveRequestKind.Run,
        Parallel = parsed.GetValue(_parallel),
        Rate = parsed.GetValue(_rate),
        Users = parsed.GetValue(_users)?.FullName,
        Settings = new MoveSettings(
            parsed.GetValue(_via), parsed.GetValue(_purge), TimeSpan.FromSeconds(parsed.GetValue(_timeout)), SkipDamaged: parsed.GetValue(_skip)),
    };

    /// <summary>Creates an option that takes store ids: one or more, separated by commas. The option can also be repeated.</summary>
    public static Option<string[]> Stores(string name, string description)
    {
        var option = new Option<string[]>(name) { Description = description, AllowMultipleArgumentsPerToken = false };
        option.Validators.Add(result => Require(result, name, Split(result.Tokens.Select(token => token.Value)).Select(StoreId.Problem)));
        return option;
    }

    /// <summary>Creates an option that takes a weight for each store, such as <c>store-1=2,store-2=1</c>.</summary>
    public static Option<string[]> Weights(string description)
    {
        var option = new Option<string[]>("--weights") { Description = description, AllowMultipleArgumentsPerToken = false };
        option.Validators.Add(
            result => Require(
                result, "--weights",
                Split(result.Tokens.Select(token => token.Value)).Select(text => TryWeight(text) is null ? $"'{text}' is not STORE=0 to {MaxWeight}" : null)));
        return option;
    }

    /// <summary>Returns the store ids from an option that <see cref="Stores"/> has created.</summary>
    public static IReadOnlyList<string> Split(IEnumerable<string>? values) =>
        [.. (values ?? []).SelectMany(value => value.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
            .Distinct(StringComparer.Ordinal)];

    /// <summary>Returns the weights from an option that <see cref="Weights"/> has created.</summary>
    public static IReadOnlyDictionary<string, int> WeightsOf(IEnumerable<string>? values)
    {
        var weights = new Dictionary<string, int>(StringComparer.Ordinal);
        foreach (var (store, weight) in Split(values).Select(TryWeight).OfType<(string, int)>())
        {
            weights[store] = weight;
        }

        return weights;
    }

    private static (string Store, int Weight)? TryWeight(string text) =>
        text.Split('=') is [var store, var number] && StoreId.Problem(store) is null
            && int.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var weight) && weight <= MaxWeight
            ? (store, weight)
            : null;

    private static void Require(OptionResult result, string name, IEnumerable<string?> problems)
    {
        if (problems.FirstOrDefault(problem => problem is not null) is { } first)
        {
            result.AddError($"{name}: {first}.");
        }
    }
}
