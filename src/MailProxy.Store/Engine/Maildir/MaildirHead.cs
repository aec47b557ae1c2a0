namespace MailProxy.Store.Engine.Maildir;

/// <summary>
/// The file <c>mailproxy-mailbox</c> in a mailbox's folder. It identifies the mailbox, and records the mailbox's state when the folder was last updated.
/// </summary>
/// <param name="Keywords">The mailbox's keywords. In Maildir file names, the first keyword is the letter a, the second is b, and so on.</param>
internal sealed record MaildirHead(
    string User, string Name, SpecialUse SpecialUse, uint UidValidity, uint UidNext, ulong HighestModSeq, IReadOnlyList<string> Keywords)
{
    public const string FileName = "mailproxy-mailbox";

    /// <param name="known">Keywords that already have a letter in Maildir file names. These keywords keep their letters.</param>
    public static MaildirHead Of(string user, string name, SpecialUse specialUse, MailboxSnapshot mailbox, IReadOnlyList<string> known) => new(
        user, name, specialUse, mailbox.UidValidity, mailbox.UidNext, mailbox.HighestModSeq,
        [.. known.Concat(mailbox.Messages.SelectMany(message => message.Keywords)).Distinct(StringComparer.OrdinalIgnoreCase)
            .Take(MaildirNames.KeywordLetters)]);

    /// <summary>Parses the file. Returns null if its content is invalid, for example because a crash has left the file empty.</summary>
    public static MaildirHead? Read(byte[]? content)
    {
        try
        {
            return content is null ? null : JsonSerializer.Deserialize(content, MaildirJson.Default.MaildirHead);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    public byte[] Write() => JsonSerializer.SerializeToUtf8Bytes(this, MaildirJson.Default.MaildirHead);

    /// <summary>Returns the files from which Dovecot and Courier learn UIDs and keywords, so that mail programs need not fetch everything again.</summary>
    public IEnumerable<(string Name, byte[] Content)> FilesFor(IEnumerable<MessageEntry> messages)
    {
        // Dovecot and Courier both read this format, which is version 1 of their UID lists.
        var uids = Lines(messages.Select(message => string.Create(CultureInfo.InvariantCulture, $"{message.Uid} {MaildirNames.BaseOf(message, UidValidity)}"))
            .Prepend(string.Create(CultureInfo.InvariantCulture, $"1 {UidValidity} {UidNext}")));
        yield return ("dovecot-uidlist", uids);
        yield return ("courierimapuiddb", uids);
        if (Keywords.Count > 0)
        {
            yield return ("dovecot-keywords", Lines(Keywords.Select((keyword, index) => string.Create(CultureInfo.InvariantCulture, $"{index} {keyword}"))));
        }
    }

    /// <summary>Returns the files in a user's folder that list the subscriptions.</summary>
    public static IEnumerable<(string Name, byte[] Content)> FilesFor(IReadOnlyCollection<string> subscriptions) =>
    [
        ("subscriptions", Lines(subscriptions.Select(FileNames.Dotted))),
        ("courierimapsubscribed", Lines(subscriptions.Select(name => name == MailboxName.Inbox ? name : "INBOX." + FileNames.Dotted(name)))),
    ];

    private static byte[] Lines(IEnumerable<string> lines) => Encoding.UTF8.GetBytes(string.Concat(lines.Select(line => line + "\n")));
}

[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web, UseStringEnumConverter = true, RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(MaildirHead))]
internal sealed partial class MaildirJson : JsonSerializerContext;
