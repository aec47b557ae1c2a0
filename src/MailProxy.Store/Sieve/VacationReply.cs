using MimeKit.Utils;

namespace MailProxy.Store.Sieve;

/// <summary>Decides whether a message gets a vacation reply, and writes the reply (RFC 5230, RFC 3834).</summary>
internal static class VacationReply
{
    // The maximum length of the subject and of a message id, in characters. A longer id would not fit into a header line (RFC 5322 2.1.1).
    private const int MaxField = 900;
    private const int MaxReferences = 20;

    private static readonly string[] ListFields = ["List-Id", "List-Help", "List-Subscribe", "List-Unsubscribe", "List-Post", "List-Owner", "List-Archive"];
    private static readonly string[] RecipientFields = ["To", "Cc", "Bcc", "Resent-To", "Resent-Cc", "Resent-Bcc"];

    /// <summary>
    /// Returns the address from which the user answers. That is the alias or subaddress in the envelope if the header names it, so that a reply does not reveal
    /// the user's name.
    /// </summary>
    public static string AddressFor(SieveMessage message, string user, string original) =>
        !message.IsHeaderCut && SieveAddress.TryRead(original)?.Address is { } address
        && RecipientFields.SelectMany(message.AddressesInUnicode).Contains(address, StringComparer.OrdinalIgnoreCase) ? address : user;

    /// <summary>Returns the reason why a message must not get a vacation reply. Returns null if a reply is allowed (RFC 5230 4.5, 4.6).</summary>
    public static string? FindObstacle(Vacation vacation, SieveMessage message, params string[] ownAddresses)
    {
        var own = vacation.Addresses.Select(text => SieveAddress.TryRead(text)?.Address).OfType<string>().Concat(ownAddresses)
            .ToHashSet(StringComparer.OrdinalIgnoreCase);
        return !CanonicalUser.TryParse(message.Sender, out var sender) ? "it has no sender"
            : message.IsHeaderCut ? "its header exceeds a limit"
            : own.Contains(sender) ? "it is from the user"
            : IsProgram(sender[..sender.LastIndexOf('@')]) || Words("Auto-Submitted").Any(word => word != "no") ? "it is from a program"
            : ListFields.Any(name => message.Values(name).Any()) || Words("Precedence").Any(word => word is "bulk" or "list" or "junk") ? "it is from a list"
            : message.Values("X-Auto-Response-Suppress").SelectMany(Split).Any(word => word is "all" or "oof") ? "its sender wants no reply"
            : !RecipientFields.SelectMany(message.AddressesInUnicode).Any(own.Contains) ? "it does not name the user as a recipient"
            : null;

        IEnumerable<string> Words(string name) => message.Values(name).Select(value => Split(value).FirstOrDefault(""));
    }

    /// <exception cref="FormatException">The script uses <c>:mime</c>, but the reply's text is not a valid MIME part.</exception>
    public static byte[] Write(Vacation vacation, SieveMessage message, string user, DateTimeOffset now)
    {
        using var reply = new MimeMessage { Date = now, MessageId = $"{Guid.NewGuid():N}{user[user.LastIndexOf('@')..]}", Body = BodyOf(vacation) };
        reply.From.Add(SieveAddress.TryRead(vacation.From ?? "") ?? new("", user));
        reply.To.Add(new MailboxAddress("", message.Sender));
        var subject = vacation.Subject ?? (message.Values("Subject").FirstOrDefault() is { Length: > 0 } original ? $"Auto: {original}" : "Automated reply");
        reply.Subject = string.Concat(subject.EnumerateRunes().Take(MaxField).Select(rune => Rune.IsControl(rune) ? new(' ') : rune));
        if (Ids(message, "Message-ID").FirstOrDefault() is { } id)
        {
            reply.InReplyTo = id;
            reply.References.AddRange(Ids(message, "References").TakeLast(MaxReferences).Append(id));
        }

        reply.Headers.Add("Auto-Submitted", "auto-replied");
        reply.Headers.Add("X-Auto-Response-Suppress", "All");
        reply.Prepare(EncodingConstraint.SevenBit);
        var format = FormatOptions.Default.Clone();
        format.NewLineFormat = NewLineFormat.Dos;
        using var octets = new MemoryStream();
        reply.WriteTo(format, octets);
        return octets.ToArray();
    }

    private static string[] Split(string value) => value.ToLowerInvariant().Split([' ', '\t', ',', ';', '('], StringSplitOptions.RemoveEmptyEntries);

    private static bool IsProgram(string local) =>
        local is "mailer-daemon" or "listserv" or "majordomo" or "noreply" or "no-reply"
        || local.StartsWith("owner-", StringComparison.Ordinal) || local.EndsWith("-request", StringComparison.Ordinal);

    // MimeKit finds some ids that it refuses to write, such as the empty one.
    private static IEnumerable<string> Ids(SieveMessage message, string name) => message.Values(name).SelectMany(MimeUtils.EnumerateReferences)
        .Where(id => id.Length is > 0 and <= MaxField && id.All(one => one is > ' ' and <= '~') && MimeUtils.ParseMessageId(id) == id);

    private static MimeEntity BodyOf(Vacation vacation)
    {
        if (!vacation.IsMime)
        {
            return new TextPart("plain") { Text = vacation.Reason };
        }

        // The MIME part's headers become headers of the reply. Only Content-* headers are kept, so that a script cannot inject other headers.
        var part = MimeEntity.Load(new ParserOptions { MaxMimeDepth = 32 }, new MemoryStream(Encoding.UTF8.GetBytes(vacation.Reason)));
        part.Headers.Where(header => !header.Field.StartsWith("Content-", StringComparison.OrdinalIgnoreCase)).ToList()
            .ForEach(header => part.Headers.Remove(header));
        return part;
    }
}
