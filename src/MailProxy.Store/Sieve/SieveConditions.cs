using MimeKit.Utils;

namespace MailProxy.Store.Sieve;

/// <summary>Evaluates the tests in one run of a Sieve script.</summary>
internal sealed class SieveConditions(SieveDelivery delivery, SieveMatcher matcher, SieveVariables variables)
{
    // SieveMatcher limits a script's work by counting steps. Parsing one octet of a header field counts as this many steps.
    private const int StepsOfAnOctet = 20;

    private SieveMessage Message => delivery.Message;

    /// <exception cref="SieveException">The test takes too long, or a limit hides what it looks at. A guess could discard a wanted message.</exception>
    public bool Holds(SieveNode test)
    {
        try
        {
            return Evaluate(test);
        }
        catch (CutViewException cut)
        {
            throw new SieveException(test.Line, cut.Message);
        }
    }

    private bool Evaluate(SieveNode test) => test.Name switch
    {
        "true" => true,
        "false" => false,
        "not" => !Holds(test.Tests[0]),
        "allof" => test.Tests.TrueForAll(Holds),
        "anyof" => test.Tests.Exists(Holds),
        "exists" => First(test).TrueForAll(name => Message.Values(name).Any()),
        "mailboxexists" => First(test).All(delivery.HasMailbox),
        "size" => test.Tag("size") == ":over" ? Message.Size > test.Arguments[0].Number : Message.Size < test.Arguments[0].Number,
        "hasflag" => matcher.Matches(test, Flags(test), SieveVariables.SplitFlags(Keys(test))),
        _ => matcher.Matches(test, Values(test), Keys(test)),
    };

    private List<string> First(SieveNode test) => variables.ExpandAll(test, test.Arguments[0]);

    private List<string> Keys(SieveNode test) => variables.ExpandAll(test, test.Arguments[^1]);

    private IEnumerable<string> Flags(SieveNode test) => (test.Arguments.Count == 2 ? test.Arguments[0].Texts : [""]).SelectMany(name =>
    {
        matcher.Spend(test, variables[name].Length * StepsOfAnOctet);
        return SieveVariables.SplitFlags([variables[name]]);
    });

    private IEnumerable<string> Values(SieveNode test) => test.Name switch
    {
        "header" => Fields(test).SelectMany(Message.Values),
        "address" => Parts(test, Fields(test).SelectMany(Message.Addresses)),
        "envelope" => Parts(test, Counted(test, First(test).Select(Envelope).OfType<string>())),
        "string" => Counted(test, First(test)),
        "body" => Body(test),
        _ => Date(test) is { } part ? [part] : [],
    };

    private List<string> Fields(SieveNode test)
    {
        var names = First(test);
        names.ForEach(name => matcher.Spend(test, (long)Message.LengthOf(name) * StepsOfAnOctet));
        return names;
    }

    private string? Envelope(string part) => part.ToLowerInvariant() switch { "from" => Message.Sender, "to" => delivery.Recipient, _ => null };

    // The match type :count does not count empty strings or the empty sender (RFC 5229 5, RFC 5231 4.2).
    private static IEnumerable<string> Counted(SieveNode test, IEnumerable<string> values) =>
        values.Where(value => value.Length > 0 || test.Tag("match") != ":count");

    private IEnumerable<string> Parts(SieveNode test, IEnumerable<string> addresses) =>
        addresses.Select(address => SieveAddress.Part(address, test.Tag("part"), delivery.Delimiters)).OfType<string>();

    private List<string> Body(SieveNode test)
    {
        if (test.Tag("transform") == ":raw")
        {
            return Message.RawBody is { } body ? [body] : [];
        }

        var types = test.ValueOf("transform") is { } given ? variables.ExpandAll(test, given) : null;
        matcher.Spend(test, (long)(types?.Count ?? 1) * Message.Parts.Count * StepsOfAnOctet);
        return Message.Texts(types, octets => matcher.Spend(test, octets));
    }

    private string? Date(SieveNode test)
    {
        var time = delivery.Now;

        // In Received, the date follows the last semicolon.
        if (test.Name == "date"
            && !(Fields(test).SelectMany(Message.Values).FirstOrDefault() is { } value && DateUtils.TryParse(value[(value.LastIndexOf(';') + 1)..], out time)))
        {
            return null;
        }

        var zone = test.ValueOf("zone") is { } given ? SieveDate.TryReadZone(variables.Expand(test, given))
            : test.Tag("originalzone") is null ? delivery.Now.Offset : time.Offset;
        return zone is null || time.Year is 1 or 9999 ? null : SieveDate.Part(time.ToOffset(zone.Value), variables.Expand(test, test.Arguments[^2]));
    }
}
