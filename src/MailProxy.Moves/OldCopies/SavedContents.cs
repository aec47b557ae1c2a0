namespace MailProxy.Moves.OldCopies;

/// <summary>The digests of all that is in one set-aside file.</summary>
internal sealed class SavedContents
{
    private readonly List<LiveFolder> _folders = [];
    private Dictionary<uint, UInt128> _messages = [];

    public IReadOnlyList<LiveFolder> Folders => _folders;

    public HashSet<UInt128> Scripts { get; } = [];

    /// <summary>The sizes of the messages in bytes, by their digests.</summary>
    public Dictionary<UInt128, long> Sizes { get; } = [];

    /// <summary>True if a part of the file could not be read.</summary>
    public bool IsDamaged { get; private set; }

    /// <summary>Leaves the content at its start.</summary>
    public static UInt128 DigestOf(MessageItem message)
    {
        var digest = MailDigest.Of(message.Content!);
        message.Content!.Position = 0;
        return digest;
    }

    public static IEnumerable<UInt128> DigestsOf(ScriptsItem item) => item.Scripts.Texts.Select(
        script => MailDigest.Exact(item.Octets?.GetValueOrDefault(script.Key) ?? Encoding.UTF8.GetBytes(script.Value)));

    /// <summary>Notes the file's next item, and returns it.</summary>
    /// <param name="digest">That of a message, if it is known.</param>
    public MailItem Add(MailItem item, UInt128? digest = null)
    {
        switch (item)
        {
            case MailboxItem mailbox:
                _messages = [];
                _folders.Add(new(mailbox.Name, mailbox.UidValidity, mailbox.UidNext, _messages));
                break;
            case MessageItem message:
                digest ??= DigestOf(message);
                _messages[message.Uid] = digest.Value;
                Sizes[digest.Value] = message.Content!.Length;
                break;
            case ScriptsItem scripts:
                Scripts.UnionWith(DigestsOf(scripts));
                break;
            case DamagedItem or ProblemItem:
                IsDamaged = true;
                break;
        }

        return item;
    }
}
