namespace MailProxy.Store.Sieve;

/// <summary>One run of a Sieve script. A run has no side effects: it only lists the actions to take.</summary>
internal sealed class SieveRun
{
    public const int MaxActions = 32;

    // The maximum number of redirects in one run. The limit keeps a script from multiplying mail (RFC 5228 10).
    public const int MaxRedirects = 4;

    // The default for :days of "vacation": the number of days before the same sender gets another reply (RFC 5230 4.1).
    private const int DefaultDays = 7;
    private const int MaxDays = 365;

    public static readonly string TooManyRedirects = $"a message can be redirected {MaxRedirects} times at most.";

    private readonly SieveOutcome _outcome = new();
    private readonly SieveMatcher _matcher = new();
    private readonly SieveVariables _variables;
    private readonly SieveConditions _conditions;
    private bool _keeps = true;
    private bool _isStopped;

    private SieveRun(SieveScript script, SieveDelivery delivery)
    {
        _variables = new(script.HasVariables, _matcher);
        _conditions = new(delivery, _matcher, _variables);
    }

    public static SieveOutcome Run(SieveScript script, SieveDelivery delivery)
    {
        var run = new SieveRun(script, delivery);
        try
        {
            run.Run(script.Commands);
        }
        catch (SieveException exception)
        {
            return SieveOutcome.Failed(exception.Message);
        }

        if (run._keeps)
        {
            run._outcome.Filings.Add(new(MailboxName.Inbox, SieveVariables.SplitFlags([run._variables[""]])));
        }

        return run._outcome;
    }

    private void Run(IReadOnlyList<SieveNode> commands)
    {
        var isBranchTaken = false;
        foreach (var command in commands.TakeWhile(_ => !_isStopped))
        {
            if (command.Block is null)
            {
                Act(command);
            }
            else if (command.Name == "if" || !isBranchTaken)
            {
                isBranchTaken = command.Tests.TrueForAll(_conditions.Holds);
                Run(isBranchTaken ? command.Block : []);
            }
        }
    }

    private void Act(SieveNode command)
    {
        _isStopped = command.Name == "stop";
        _keeps &= command.Name is not ("keep" or "discard" or "fileinto" or "redirect") || command.Tag("copy") is not null;
        switch (command.Name)
        {
            case "keep" or "fileinto":
                File(command);
                break;
            case "redirect":
                Redirect(command);
                break;
            case "vacation":
                _outcome.Vacation = _outcome.Vacation is null ? VacationOf(command) : throw new SieveException(command.Line, "vacation may run only once.");
                break;
            case "set":
                _variables.Set(command);
                break;
            case "setflag" or "addflag" or "removeflag":
                ChangeFlags(command);
                break;
        }
    }

    private void File(SieveNode command)
    {
        var flags = SieveVariables.SplitFlags(command.ValueOf("flags") is { } given ? _variables.ExpandAll(command, given) : [_variables[""]]);
        var mailbox = command.Name == "keep" ? MailboxName.Inbox : _variables.Expand(command, command.Arguments[0]);
        _outcome.Filings.Add(new(mailbox, flags, command.Tag("create") is not null));
        if (_outcome.Filings.Count > MaxActions)
        {
            throw new SieveException(command.Line, $"a message can be filed {MaxActions} times at most.");
        }
    }

    private void Redirect(SieveNode command)
    {
        var text = _variables.Expand(command, command.Arguments[0]);
        var address = SieveAddress.TryRead(text)?.Address ?? throw new SieveException(command.Line, $"{SieveException.Show(text)} is not a mail address.");
        if (!_outcome.Redirects.Contains(address, StringComparer.OrdinalIgnoreCase))
        {
            _outcome.Redirects.Add(address);
        }

        if (_outcome.Redirects.Count > MaxRedirects)
        {
            throw new SieveException(command.Line, TooManyRedirects);
        }
    }

    private void ChangeFlags(SieveNode command)
    {
        var name = command.Arguments.Count == 2 ? command.Arguments[0].Text : "";
        var given = SieveVariables.SplitFlags(_variables.ExpandAll(command, command.Arguments[^1]));
        var present = SieveVariables.SplitFlags([command.Name == "setflag" ? "" : _variables[name]]);
        _variables[name] = string.Join(
            ' ', command.Name == "removeflag"
                ? present.Except(given, StringComparer.OrdinalIgnoreCase) : present.Union(given, StringComparer.OrdinalIgnoreCase));
    }

    private Vacation VacationOf(SieveNode command)
    {
        // The handle identifies a vacation reply. If the script gives no :handle, the handle is built from the command's arguments as written, with variables
        // not expanded (RFC 5230 4.2).
        var handle = Text("handle")
            ?? string.Join('\0', command.ValueOf("subject")?.Text, command.ValueOf("from")?.Text, command.Tag("mime"), command.Arguments[0].Text);
        return new(
            _variables.Expand(command, command.Arguments[0]), (int)Math.Clamp(command.ValueOf("days")?.Number ?? DefaultDays, 1, MaxDays), Text("subject"),
            Text("from"), _variables.ExpandAll(command, command.ValueOf("addresses")), command.Tag("mime") is not null, handle);

        string? Text(string group) => command.ValueOf(group) is { } word ? _variables.Expand(command, word) : null;
    }
}
