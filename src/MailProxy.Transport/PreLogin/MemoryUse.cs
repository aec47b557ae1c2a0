namespace MailProxy.Transport.PreLogin;

/// <summary>What a connection holds memory for, beside itself.</summary>
public enum MemoryUse
{
    /// <summary>The socket's buffers in the kernel.</summary>
    Kernel,

    /// <summary>The transport's buffers: unfinished commands and unsent replies.</summary>
    Buffers,

    Tls,

    /// <summary>An HTTP connection with its requests.</summary>
    Http,

    /// <summary>Recipients, and a message.</summary>
    Mail,
}
