using System.Text.Unicode;
using MailProxy.Protocols.Sieve;
using MailProxy.Store.Engine.Filters;
using MailProxy.Store.Sieve;

namespace MailProxy.Store.ManageSieve;

/// <summary>The commands of a user who has logged in (RFC 5804 2.5 to 2.12). Each returns its whole response, without the last CRLF.</summary>
internal sealed class ScriptCommands(IStoreEngine engine, IUserMail mail)
{
    private const string Ok = "OK";
    private const string Missing = "NO (NONEXISTENT) \"There is no script with this name.\"";
    private const string BadName = "NO \"A name has 1 to 128 characters, and no control characters.\"";

    private static readonly string TooLarge = $"NO (QUOTA/MAXSIZE) \"A script can have {SieveScript.MaxOctets} octets at most.\"";
    private static readonly string TooMany = $"NO (QUOTA/MAXSCRIPTS) \"A user can have {UserScripts.MaxCount} scripts at most.\"";

    private UserScripts Scripts => mail.ReadScripts();

    /// <summary>Runs a command and returns its response. Returns null if the command is unknown, or has the wrong arguments.</summary>
    /// <exception cref="StoreFaultException">The user is being moved, or the store has failed.</exception>
    public async Task<string?> RunAsync(SieveLine line)
    {
        engine.MustServe(mail.User);
        if (!line.Tokens.All(token => Utf8.IsValid(token.Octets)))
        {
            return "NO \"Names and scripts must be UTF-8.\"";
        }

        string[] arguments = [.. line.Tokens.Skip(1).Select(token => token.Text)];
        return line.Verb != "HAVESPACE" && !line.HasOnlyStrings ? null : (line.Verb, arguments) switch
        {
            ("HAVESPACE", [var name, var size]) when uint.TryParse(size, NumberStyles.None, CultureInfo.InvariantCulture, out var octets) =>
                octets > SieveScript.MaxOctets ? TooLarge : FindNoRoom(Scripts, name) ?? Ok,
            ("LISTSCRIPTS", []) => List(Scripts),
            ("GETSCRIPT", [var name]) => Scripts.Texts.TryGetValue(name, out var text) ? $"{{{Encoding.UTF8.GetByteCount(text)}}}\r\n{text}\r\n{Ok}" : Missing,
            ("CHECKSCRIPT", [var text]) => FindError(text) ?? Ok,
            ("PUTSCRIPT", [var name, var text]) => FindError(text)
                ?? await ChangeAsync(all => FindNoRoom(all, name), all => all with { Texts = all.Texts.SetItem(name, text) }),
            ("SETACTIVE", [var name]) => await ChangeAsync(all => name.Length == 0 ? null : FindMissing(all, name), all => all with { Active = name }),
            ("DELETESCRIPT", [var name]) => await ChangeAsync(
                all => FindMissing(all, name) ?? (all.Active == name ? "NO (ACTIVE) \"The active script cannot be deleted.\"" : null),
                all => all with { Texts = all.Texts.Remove(name) }),
            ("RENAMESCRIPT", [var from, var to]) => !UserScripts.IsName(to) ? BadName : await ChangeAsync(
                all => FindMissing(all, from) ?? (all.Texts.ContainsKey(to) ? "NO (ALREADYEXISTS) \"There is a script with this name.\"" : null),
                all => new(all.Texts.Remove(from).Add(to, all.Texts[from]), all.Active == from ? to : all.Active)),
            _ => null,
        };
    }

    private static string List(UserScripts all) => string.Concat(
        all.Texts.Keys.Order(StringComparer.Ordinal).Select(name => SieveStringWriter.ForClient(name) + (name == all.Active ? " ACTIVE\r\n" : "\r\n"))) + Ok;

    private static string? FindMissing(UserScripts all, string name) => all.Texts.ContainsKey(name) ? null : Missing;

    private static string? FindNoRoom(UserScripts all, string name) =>
        !UserScripts.IsName(name) ? BadName : all.Texts.Count >= UserScripts.MaxCount && !all.Texts.ContainsKey(name) ? TooMany : null;

    private string? FindError(string text) =>
        Encoding.UTF8.GetByteCount(text) > SieveScript.MaxOctets ? TooLarge
        : (SieveScript.TryRead(text, engine.ScriptsMaySend, out var error) is { } script ? SieveForecast.FindTooManyRedirects(script.Commands) : error)
            is { } problem ? $"NO {SieveStringWriter.ForClient(problem)}" : null;

    private async Task<string> ChangeAsync(Func<UserScripts, string?> findRefusal, Func<UserScripts, UserScripts> change)
    {
        string? refusal = null;
        await mail.ChangeScriptsAsync(all => (refusal = findRefusal(all)) is null ? change(all) : null);
        return refusal ?? Ok;
    }
}
