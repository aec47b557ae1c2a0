using MailProxy.Testing;

namespace MailProxy.EndToEnd.Tests.Rig;

/// <summary>What a site has added to Debian's configuration of Postfix.</summary>
/// <param name="Settings">Lines of main.cf. They override all others.</param>
internal sealed record PostfixOptions(params string[] Settings)
{
    /// <summary>Addresses whose mail Postfix stores itself, as at a hosting panel. It refuses others of their domains.</summary>
    public IReadOnlyList<string> Mailboxes { get; init; } = [];

    public IReadOnlyList<(string Alias, string Target)> Aliases { get; init; } = [];

    /// <summary>
    /// Turns on the usual sender checks, with this access(5) table. There is no DNS, so a sender that the table lacks has
    /// an unknown domain, and gets 450.
    /// </summary>
    public IReadOnlyList<(string Sender, string Action)> SenderChecks { get; init; } = [];

    /// <summary>False if the daemons must reach a socket outside the queue's folder.</summary>
    public bool IsChrooted { get; init; } = true;

    /// <summary>The lines of docs/mail-in.md for a relay, whose proxy is 127.0.0.1.</summary>
    public static string RelayLines =>
        PageBlock.Containing("mail-in.md", "smtpd_authorized_xclient_hosts").With("10.0.0.5, 10.0.0.6", "127.0.0.1").Text;

    /// <summary>A Postfix that hands mail to a proxy: by LMTP with the lines of docs/mail-in.md, or else as to any MX.</summary>
    public static PostfixOptions SendingBy(string transport, int port)
    {
        var proxy = $"[127.0.0.1]:{port}";
        return transport == "lmtp"
            ? new(PageBlock.Read("mail-in.md", "Behind Postfix")[1].With("[mailproxy.internal]:24", proxy).Text)
            : new($"default_transport = {transport}:{proxy}");
    }
}
