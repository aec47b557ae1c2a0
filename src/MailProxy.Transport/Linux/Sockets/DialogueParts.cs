namespace MailProxy.Transport.Linux.Sockets;

/// <summary>
/// The parts of a connection that the proxy needs only for its own dialogue with the peer. They are not needed while the connection is joined to another one (a
/// splice). The parts are kept in one object, so that they can be dropped together. The object is created on first use.
/// </summary>
internal sealed class DialogueParts
{
    public string? Id { get; set; }

    public LinuxPipes? Pipes { get; set; }

    /// <summary>A wrapper that a session uses in place of <see cref="Pipes"/>.</summary>
    public IDuplexPipe? Wrapped { get; set; }

    public ConnectionFeatures? Features { get; set; }

    public ConnectionItems? Items { get; set; }

    public PreLoginCharge? Charge { get; set; }

    /// <summary>The task that shuts down sending. Null until the shutdown starts.</summary>
    public Task? Shutdown { get; set; }
}
