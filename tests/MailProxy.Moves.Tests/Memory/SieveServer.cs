using MailProxy.Moves.ForeignStores;

namespace MailProxy.Moves.Tests.Memory;

internal sealed class SieveServer(MemoryStore store) : LineServer(store)
{
    private const string Missing = "NO (NONEXISTENT) \"No such script.\"";

    protected override string Greeting => "\"SASL\" \"PLAIN\"\r\n\"SIEVE\" \"fileinto\"\r\n\"VERSION\" \"1.0\"\r\nOK";

    private MemoryDisk Disk => Store.ScriptDisk ?? Store.Disk;

    private UserScripts Scripts => Disk[User].Scripts;

    protected override void Run(string command) => Say(Array.ConvertAll(WordsOf(command), Decode) switch
    {
        ["AUTHENTICATE", "PLAIN", var response] => TryLogIn(response) ? "OK" : "NO (TRYLATER) \"Not now.\"",
        ["LOGOUT"] => LogOut(),
        _ when User.Length == 0 => "NO \"Log in first.\"",
        ["NOOP"] => "OK",
        ["LISTSCRIPTS"] => List(),
        ["CHECKSCRIPT", var text] => Refusal(text) ?? "OK",
        ["PUTSCRIPT", var name, var text] => Refusal(text) ?? Write(Scripts with { Texts = Scripts.Texts.SetItem(name, text) }),
        ["SETACTIVE", ""] => Write(Scripts with { Active = "" }),
        ["GETSCRIPT" or "SETACTIVE" or "DELETESCRIPT", var name] when !Scripts.Texts.ContainsKey(name) => Missing,
        ["GETSCRIPT", var name] => $"{Encode(Scripts.Texts[name])}\r\nOK",
        ["SETACTIVE", var name] => Write(Scripts with { Active = name }),
        ["DELETESCRIPT", var name] when name == Scripts.Active => "NO (ACTIVE) \"The script is active.\"",
        ["DELETESCRIPT", var name] => Write(Scripts with { Texts = Scripts.Texts.Remove(name) }),
        _ => "NO \"Unknown command.\"",
    });

    private string Decode(string octets) => Store.ScriptEncoding.GetString(Encoding.Latin1.GetBytes(octets));

    private string Encode(string text) => Literal(Encoding.Latin1.GetString(Store.ScriptEncoding.GetBytes(text)));

    private string? Refusal(string text) => Store.ScriptProblem(text) is { } problem ? $"NO {Encode(problem)}" : null;

    private string List()
    {
        foreach (var name in Scripts.Texts.Keys.Order(StringComparer.Ordinal))
        {
            Say(Encode(name) + (name == Scripts.Active ? " ACTIVE" : ""));
        }

        return "OK";
    }

    private string Write(UserScripts scripts)
    {
        Disk[User] = Disk[User] with { Scripts = scripts };
        return "OK";
    }

    private string LogOut()
    {
        HasEnded = true;
        return "OK";
    }
}
