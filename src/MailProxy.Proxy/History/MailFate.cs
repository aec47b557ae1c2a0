namespace MailProxy.Proxy.History;

public enum MailFate
{
    Delivered,

    /// <summary>A relay for other domains took the message.</summary>
    Relayed,
    Deferred,
    Refused,

    /// <summary>The store got the whole message, and did not answer.</summary>
    Unknown,

    /// <summary>A milter dropped the message, and the sender heard 250.</summary>
    Discarded,

    /// <summary>The recipient was accepted, but the sender did not complete a message.</summary>
    Abandoned,

    /// <summary>A store that takes SMTP has put the message into its queue.</summary>
    Queued,
}
