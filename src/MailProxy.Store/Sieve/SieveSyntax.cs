namespace MailProxy.Store.Sieve;

/// <summary>The syntax of a Sieve command or test.</summary>
/// <param name="Arguments">
/// One letter for each argument: s is a string, l a list of strings, n a number. If the first letter is upper case, the first argument is optional.
/// </param>
/// <param name="Groups">The names of the allowed tag groups (see <see cref="OfTags"/>), separated by spaces.</param>
/// <param name="Tests">0: no test, 1: one test, 2: a list of tests.</param>
internal sealed record SieveSyntax(string Extension = "", string Arguments = "", string Groups = "", int Tests = 0, bool HasBlock = false)
{
    public static readonly string[] Extensions =
    [
        "body", "comparator-i;ascii-numeric", "copy", "date", "envelope", "fileinto", "imap4flags", "mailbox", "relational", "subaddress", "vacation",
        "variables",
    ];

    public static readonly FrozenDictionary<string, SieveSyntax> OfCommands = new Dictionary<string, SieveSyntax>
    {
        ["require"] = new(Arguments: "l"),
        ["if"] = new(Tests: 1, HasBlock: true),
        ["elsif"] = new(Tests: 1, HasBlock: true),
        ["else"] = new(HasBlock: true),
        ["stop"] = new(),
        ["discard"] = new(),
        ["keep"] = new(Groups: "flags"),
        ["redirect"] = new("", "s", "copy"),
        ["fileinto"] = new("fileinto", "s", "copy create flags"),
        ["setflag"] = new("imap4flags", "Sl"),
        ["addflag"] = new("imap4flags", "Sl"),
        ["removeflag"] = new("imap4flags", "Sl"),
        ["vacation"] = new("vacation", "s", "days subject from addresses mime handle"),
        ["set"] = new("variables", "ss", "case first quote length"),
    }.ToFrozenDictionary();

    public static readonly FrozenDictionary<string, SieveSyntax> OfTests = new Dictionary<string, SieveSyntax>
    {
        ["true"] = new(),
        ["false"] = new(),
        ["not"] = new(Tests: 1),
        ["allof"] = new(Tests: 2),
        ["anyof"] = new(Tests: 2),
        ["exists"] = new(Arguments: "l"),
        ["size"] = new("", "n", "size"),
        ["header"] = new("", "ll", "comparator match"),
        ["address"] = new("", "ll", "comparator match part"),
        ["envelope"] = new("envelope", "ll", "comparator match part"),
        ["hasflag"] = new("imap4flags", "Ll", "comparator match"),
        ["mailboxexists"] = new("mailbox", "l"),
        ["body"] = new("body", "l", "comparator match transform"),
        ["string"] = new("variables", "ll", "comparator match"),
        ["date"] = new("date", "ssl", "comparator match zone originalzone"),
        ["currentdate"] = new("date", "sl", "comparator match zone"),
    }.ToFrozenDictionary();

    /// <summary>For each tag: its group, the type of its argument (a letter, as in <see cref="Arguments"/>), and the extension that the tag requires.</summary>
    public static readonly FrozenDictionary<string, (string Group, string Argument, string Extension)> OfTags =
        new Dictionary<string, (string, string, string)>
        {
            [":comparator"] = ("comparator", "s", ""),
            [":is"] = ("match", "", ""),
            [":contains"] = ("match", "", ""),
            [":matches"] = ("match", "", ""),
            [":value"] = ("match", "s", "relational"),
            [":count"] = ("match", "s", "relational"),
            [":all"] = ("part", "", ""),
            [":localpart"] = ("part", "", ""),
            [":domain"] = ("part", "", ""),
            [":user"] = ("part", "", "subaddress"),
            [":detail"] = ("part", "", "subaddress"),
            [":over"] = ("size", "", ""),
            [":under"] = ("size", "", ""),
            [":copy"] = ("copy", "", "copy"),
            [":create"] = ("create", "", "mailbox"),
            [":flags"] = ("flags", "l", "imap4flags"),
            [":days"] = ("days", "n", ""),
            [":subject"] = ("subject", "s", ""),
            [":from"] = ("from", "s", ""),
            [":addresses"] = ("addresses", "l", ""),
            [":mime"] = ("mime", "", ""),
            [":handle"] = ("handle", "s", ""),
            [":raw"] = ("transform", "", ""),
            [":text"] = ("transform", "", ""),
            [":content"] = ("transform", "l", ""),
            [":zone"] = ("zone", "s", ""),
            [":originalzone"] = ("originalzone", "", ""),
            [":lower"] = ("case", "", ""),
            [":upper"] = ("case", "", ""),
            [":lowerfirst"] = ("first", "", ""),
            [":upperfirst"] = ("first", "", ""),
            [":quotewildcard"] = ("quote", "", ""),
            [":length"] = ("length", "", ""),
        }.ToFrozenDictionary();
}
