using static MailProxy.Store.Sieve.SieveException;

namespace MailProxy.Store.Sieve;

/// <summary>
/// Checks that a script's commands and tests follow <see cref="SieveSyntax"/>, and moves their tagged arguments to <see cref="SieveNode.Tags"/>. Throws at the
/// first error.
/// </summary>
internal sealed class SieveChecker(bool maySend)
{
    public const string NoRelay = "this server sends no mail, so redirect and vacation are not available.";

    private readonly HashSet<string> _required = [""];
    private bool _hasBegun;

    public bool HasVariables => _required.Contains("variables");

    public void Check(List<SieveNode> commands)
    {
        var previous = "";
        foreach (var command in commands)
        {
            Must(command, command.Name != "require" || !_hasBegun, "require must come before all other commands.");
            Must(command, command.Name is not ("elsif" or "else") || previous is "if" or "elsif", $"{command.Name} must follow if or elsif.");
            _hasBegun |= command.Name != "require";
            Check(command, SieveSyntax.OfCommands, "command");
            Check(command.Block ?? []);
            previous = command.Name;
        }
    }

    private static void Must(SieveNode node, bool holds, string problem)
    {
        if (!holds)
        {
            throw new SieveException(node.Line, problem);
        }
    }

    private static bool Fits(SieveWord word, char letter) =>
        (char.ToLowerInvariant(letter), word.Kind) is ('n', SieveWordKind.Number) or ('s' or 'l', SieveWordKind.Text) or ('l', SieveWordKind.List);

    private static string Describe(string letters) => letters.Length == 0 ? "no argument" : string.Join(
        " and ", letters.Select(letter => letter switch { 'n' => "a number", 's' => "a string", 'l' => "a list of strings", _ => "perhaps a variable" }));

    private void Check(SieveNode node, FrozenDictionary<string, SieveSyntax> known, string kind)
    {
        var syntax = known.GetValueOrDefault(node.Name) ?? throw new SieveException(node.Line, $"the {kind} {Show(node.Name)} is unknown.");
        Need(node, syntax.Extension);
        Must(node, syntax.Tests > 0 || node.Tests.Count == 0, $"{node.Name} takes no test. Is a ';' or a ',' missing?");
        Must(node, syntax.Tests != 1 || node is { Tests.Count: 1, HasTestList: false }, $"{node.Name} takes one test.");
        Must(node, syntax.Tests != 2 || node.HasTestList, $"{node.Name} takes tests in parentheses.");
        Must(node, syntax.HasBlock == node.Block is not null, $"{node.Name} takes {(syntax.HasBlock ? "a" : "no")} block.");
        TakeTags(node, syntax.Groups.Split(' '));
        var letters = syntax.Arguments is ['S' or 'L', .. var rest] && node.Arguments.Count == rest.Length ? rest : syntax.Arguments;
        Must(node, node.Arguments.Count == letters.Length && node.Arguments.Zip(letters, Fits).All(fits => fits), $"{node.Name} takes {Describe(letters)}.");
        CheckComparison(node);
        CheckValues(node);
        node.Tests.ForEach(test => Check(test, SieveSyntax.OfTests, "test"));
    }

    private void TakeTags(SieveNode node, string[] groups)
    {
        while (node.Arguments is [{ Kind: SieveWordKind.Tag, Text: var name }, ..])
        {
            Must(node, SieveSyntax.OfTags.TryGetValue(name, out var tag) && groups.Contains(tag.Group), $"{node.Name} has no tag {Show(name)}.");
            Need(node, tag.Extension);
            var value = tag.Argument.Length > 0 ? node.Arguments.ElementAtOrDefault(1) : null;
            Must(node, tag.Argument.Length == 0 || (value is not null && Fits(value, tag.Argument[0])), $"{name} takes {Describe(tag.Argument)}.");
            Must(node, node.Tags.TryAdd(tag.Group, (name, value)), $"{name} cannot follow {node.Tag(tag.Group)}.");
            node.Arguments.RemoveRange(0, 1 + tag.Argument.Length);
        }
    }

    private void CheckComparison(SieveNode node)
    {
        var comparator = node.ValueOf("comparator")?.Text ?? SieveMatcher.Octet;
        Must(node, comparator is SieveMatcher.Octet or SieveMatcher.CaseMap or SieveMatcher.Numeric, $"the comparator {Show(comparator)} is unknown.");
        if (comparator == SieveMatcher.Numeric)
        {
            Need(node, "comparator-" + comparator);
            Must(node, node.Tag("match") is not (":contains" or ":matches"), $"{comparator} cannot compare parts of a string.");
        }

        Must(node, node.ValueOf("match")?.Text.ToLowerInvariant() is null or "gt" or "ge" or "lt" or "le" or "eq" or "ne", "this relation is unknown.");
    }

    private void CheckValues(SieveNode node)
    {
        Must(node, maySend || node.Name is not ("redirect" or "vacation"), NoRelay);
        switch (node.Name)
        {
            case "require":
                foreach (var name in node.Arguments[0].Texts)
                {
                    var isKnown = SieveSyntax.Extensions.Contains(name) || name is "comparator-i;octet" or "comparator-i;ascii-casemap";
                    Must(node, isKnown, $"the extension {Show(name)} is not supported.");
                    _required.Add(name);
                }

                break;
            case "size":
                Must(node, node.Tags.Count == 1, "size takes :over or :under.");
                break;
            case "redirect":
                MustAll(node, node.Arguments[0], text => SieveAddress.TryRead(text) is not null, "a mail address");
                break;
            case "vacation":
                MustAll(node, node.ValueOf("from"), text => SieveAddress.TryRead(text) is not null, "a mail address");
                break;
            case "envelope":
                MustAll(node, node.Arguments[0], text => text.ToLowerInvariant() is "from" or "to", "a part of the envelope");
                break;
            case "date" or "currentdate":
                Must(node, node.Tag("zone") is null || node.Tag("originalzone") is null, ":zone and :originalzone exclude each other.");
                MustAll(node, node.ValueOf("zone"), text => SieveDate.TryReadZone(text) is not null, "a time zone such as +0100");
                MustAll(node, node.Arguments[^2], text => SieveDate.Part(DateTimeOffset.UnixEpoch, text) is not null, "a part of a date");
                break;
            case "set" or "setflag" or "addflag" or "removeflag" or "hasflag" when node.Arguments.Count == 2:
                Need(node, "variables");
                Must(node, node.Arguments[0].Texts.All(SieveLexer.IsIdentifier), "this is not the name of a variable.");
                break;
        }
    }

    // Checks each string of an argument. Strings with variables are skipped, because their values are not known until the script runs.
    private void MustAll(SieveNode node, SieveWord? word, Func<string, bool> isValid, string wanted)
    {
        foreach (var text in word?.Texts ?? [])
        {
            Must(node, (HasVariables && text.Contains("${", StringComparison.Ordinal)) || isValid(text), $"{Show(text)} is not {wanted}.");
        }
    }

    private void Need(SieveNode node, string extension) => Must(node, _required.Contains(extension), $"this needs require \"{extension}\".");
}
