namespace MailProxy.Moves.ForeignStores;

/// <summary>A message, and what is known of its content.</summary>
internal sealed class Mail(Folder folder, Message message)
{
    public Folder Folder => folder;

    public Message Message => message;

    public uint Uid => message.Uid;

    /// <summary>The <see cref="MailDigest"/>, or 0 if the content was not read.</summary>
    public UInt128 Digest { get; set; }

    /// <summary>True if the content was asked for, and did not come. The message is damaged, or has just gone.</summary>
    public bool IsUnreadable { get; set; }

    /// <summary>True until the content has been asked for.</summary>
    public bool IsUnread => Digest == 0 && !IsUnreadable;
}
