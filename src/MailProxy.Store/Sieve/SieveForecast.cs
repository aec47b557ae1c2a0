namespace MailProxy.Store.Sieve;

/// <summary>Tells what a script will do, whatever the message is.</summary>
internal static class SieveForecast
{
    /// <summary>Returns the error that ends each run which reaches a block with too many redirects. Returns null if there is no such block.</summary>
    public static string? FindTooManyRedirects(IReadOnlyList<SieveNode> commands)
    {
        var redirects = Sure(commands).Where(command => command.Name == "redirect").DistinctBy(
            command => SieveAddress.TryRead(command.Arguments[0].Text)?.Address, StringComparer.OrdinalIgnoreCase);
        return redirects.ElementAtOrDefault(SieveRun.MaxRedirects) is { } extra
            ? new SieveException(extra.Line, SieveRun.TooManyRedirects).Message
            : commands.Select(command => command.Block is { } block ? FindTooManyRedirects(block) : null).FirstOrDefault(error => error is not null);
    }

    /// <summary>True if the script redirects or discards each message, and files none.</summary>
    public static bool StoresNothing(IReadOnlyList<SieveNode> commands) =>
        !Has(commands, "keep") && !Has(commands, "fileinto")
        && Sure(commands).TakeWhile(command => !Has([command], "stop")).Any(command => command.Name is "redirect" or "discard" && command.Tag("copy") is null);

    // The commands of a block that need no test, up to its first "stop". Roundcube puts a rule without a test into "if true".
    private static IEnumerable<SieveNode> Sure(IEnumerable<SieveNode> commands) => Flat(commands).TakeWhile(command => command.Name != "stop");

    private static IEnumerable<SieveNode> Flat(IEnumerable<SieveNode> commands) =>
        commands.SelectMany(command => command is { Name: "if", Tests: [{ Name: "true" }] } ? Flat(command.Block!) : [command]);

    private static bool Has(IEnumerable<SieveNode> commands, string name) => commands.Any(command => command.Name == name || Has(command.Block ?? [], name));
}
