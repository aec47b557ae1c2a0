using System.Text.RegularExpressions;
using MailProxy.Store.Imap.Fetch;

namespace MailProxy.Store.Imap.Append;

/// <summary>
/// The message, or part of a message, that an IMAP URL names (RFC 5092). The URL has no host, for example
/// <c>/Drafts;UIDVALIDITY=7/;UID=20/;SECTION=1.2/;PARTIAL=0.100</c>. A URL without a mailbox refers to the selected mailbox.
/// </summary>
internal sealed partial class MessageUrl(Stream content, List<OctetRange> ranges) : IAsyncDisposable
{
    public long Size => ranges.Sum(range => range.Length);

    /// <summary>Returns null if the URL is malformed or its target does not exist.</summary>
    public static async ValueTask<MessageUrl?> OpenAsync(ImapSession session, string text)
    {
        var url = Pattern().Match(text);
        var name = url.Groups["mailbox"].Success ? Uri.UnescapeDataString(url.Groups["mailbox"].Value) : session.Selected?.Mailbox.Name;
        if (!url.Success || name is null || SectionParser.TryRead(Uri.UnescapeDataString(url.Groups["section"].Value)) is not { } section)
        {
            return null;
        }

        await using var mailbox = await session.Mail!.OpenAsync(name, session.Client.Disconnected);
        if (mailbox is null || (Number("validity") is { } validity && validity != mailbox.Snapshot.UidValidity) || Number("uid") > uint.MaxValue
            || await mailbox.OpenContentAsync((uint)Number("uid")!, session.Client.Disconnected) is not { } content)
        {
            return null;
        }

        MessageUrl? opened = null;
        try
        {
            return opened = new MessageSections(content).Find(section, session.Client.Disconnected) is { } ranges
                ? new(content, [.. OctetRange.Slice(ranges, Number("first") ?? 0, Number("count") ?? long.MaxValue)]) : null;
        }
        finally
        {
            await (opened is null ? content.DisposeAsync() : ValueTask.CompletedTask);
        }

        long? Number(string group) => url.Groups[group].Success ? long.Parse(url.Groups[group].Value, CultureInfo.InvariantCulture) : null;
    }

    /// <summary>Makes a URL safe for use in a response code. Characters that could end the code, such as <c>]</c>, are replaced with <c>?</c>.</summary>
    public static string Printable(string text) =>
        text.Length == 0 ? "/" : string.Concat(text.Select(letter => letter is > ' ' and <= '~' and not ']' ? letter : '?'));

    public ValueTask CopyToAsync(CrlfWriter target, CancellationToken cancellationToken) => target.CopyAsync(content, ranges, cancellationToken);

    public ValueTask DisposeAsync() => content.DisposeAsync();

    [GeneratedRegex(
        @"\A(/(?<mailbox>[^;/][^;]*)(;UIDVALIDITY=(?<validity>[0-9]{1,10}))?/)?;UID=(?<uid>[0-9]{1,10})(/;SECTION=(?<section>[^;/]+))?"
            + @"(/;PARTIAL=(?<first>[0-9]{1,18})(\.(?<count>[0-9]{1,18}))?)?\z",
        RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant,
        matchTimeoutMilliseconds: 1_000)]
    private static partial Regex Pattern();
}
