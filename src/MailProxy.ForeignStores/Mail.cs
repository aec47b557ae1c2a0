namespace MailProxy.ForeignStores;

/// <summary>A message, and what is known of its content.</summary>
internal sealed class Mail(Folder folder, Message message)
{
    public Folder Folder => folder;

    public Message Message => message;

    public uint Uid => message.Uid;

    /// <summary>The <see cref="MailDigest"/>, or 0 if the content was not read.</summary>
    public UInt128 Digest { get; set; }

    /// <summary>True if the store has reported an error instead of the content.</summary>
    public bool IsUnreadable { get; set; }
}
