using MailProxy.Moves.ForeignStores;

namespace MailProxy.Moves.Tests.Memory;

internal sealed class Pop3Server(MemoryStore store) : LineServer(store)
{
    // RFC 1939 4: a session sees the messages that were there at its login.
    private List<(string Uidl, StoredMessage Message)> _drop = [];

    protected override string Greeting => "+OK ready";

    protected override void Run(string command) => Say(command.Split(' ') switch
    {
        ["AUTH", "PLAIN", var response] => LogIn(response),
        ["QUIT"] => Quit(),
        _ when User.Length == 0 => "-ERR Log in first.",
        ["UIDL"] => $"+OK\r\n{string.Concat(_drop.Select((one, index) => $"{index + 1} {one.Uidl}\r\n"))}.",
        ["TOP", var number, "0"] => Top(int.Parse(number, CultureInfo.InvariantCulture)),
        _ => "-ERR Unknown command.",
    });

    private string LogIn(string response)
    {
        if (!TryLogIn(response))
        {
            return "-ERR [SYS/TEMP] Not now.";
        }

        var inbox = Store.Open(User, "INBOX");
        var shown = inbox.Messages.Where(one => !one.Value.Flags.Split(' ').Contains(Store.Pop3DeletedFlag));
        _drop = [.. shown.Select(one => (Store.UidlOf(User, inbox.UidValidity, one.Key), one.Value))];
        return "+OK Logged in.";
    }

    private string Top(int number)
    {
        if (number < 1 || number > _drop.Count)
        {
            return "-ERR No such message.";
        }

        return $"+OK\r\n{_drop[number - 1].Message.Header}".Replace("\n.", "\n..", StringComparison.Ordinal) + ".";
    }

    private string Quit()
    {
        HasEnded = true;
        return "+OK Bye.";
    }
}
