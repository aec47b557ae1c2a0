namespace MailProxy.Store.Imap.Session;

/// <summary>Converts mailbox names between IMAP and the engine.</summary>
internal sealed class MailboxArgument
{
    private MailboxArgument(bool isUtf8) => IsUtf8 = isUtf8;

    /// <summary>Modified UTF-7 (RFC 3501 5.1.3).</summary>
    public static MailboxArgument Utf7 { get; } = new(isUtf8: false);

    /// <summary>For clients that have enabled UTF8=ACCEPT (RFC 9755 3).</summary>
    public static MailboxArgument Utf8 { get; } = new(isUtf8: true);

    public bool IsUtf8 { get; }

    /// <summary>Returns the name with INBOX in capitals: "inbox" becomes "INBOX", and "inbox/Work" becomes "INBOX/Work".</summary>
    public static string Canonical(string name)
    {
        const string Inbox = "INBOX";
        return name.StartsWith(Inbox, StringComparison.OrdinalIgnoreCase) && (name.Length == Inbox.Length || name[Inbox.Length] == '/')
            ? Inbox + name[Inbox.Length..]
            : name;
    }

    /// <summary>Reads a mailbox name. The engine checks later whether the name is valid.</summary>
    public bool TryRead(ref ImapArgumentReader reader, out string name)
    {
        var isString = reader.TryReadAstring(out var octets) && (!IsUtf8 || System.Text.Unicode.Utf8.IsValid(octets));
        name = Canonical(Decode(octets));
        return isString;
    }

    public string Decode(byte[] octets) => IsUtf8 ? Encoding.UTF8.GetString(octets) : ImapModifiedUtf7.DecodeLoosely(octets);

    public void Write(IBufferWriter<byte> writer, string name)
    {
        if (IsUtf8 && !name.Any(char.IsControl))
        {
            Encoding.UTF8.GetBytes($"\"{name.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal)}\"", writer);
        }
        else
        {
            ImapStringWriter.WriteServerString(writer, Encoding.ASCII.GetBytes(ImapModifiedUtf7.Encode(name)));
        }
    }
}
