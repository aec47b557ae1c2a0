namespace MailProxy.EndToEnd.Tests.Moves.Chaos;

/// <summary>The ports of three proxies, <c>proxy-1</c> to <c>proxy-3</c>.</summary>
internal interface IChaosProxies
{
    /// <summary>A proxy's port for IMAP.</summary>
    int ImapPort(int proxy);

    /// <summary>A proxy's port for POP3.</summary>
    int Pop3Port(int proxy);

    /// <summary>A proxy's port for incoming SMTP (MX).</summary>
    int MxPort(int proxy);
}
