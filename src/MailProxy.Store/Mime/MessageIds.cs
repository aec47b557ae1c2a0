using MimeKit.Utils;

namespace MailProxy.Store.Mime;

/// <summary>Reads the message ids in fields such as References (RFC 5322 3.6.4).</summary>
internal static class MessageIds
{
    public static IEnumerable<string> Ids(MimeHeader header, HeaderId id) => MimeUtils.EnumerateReferences(header.First(id)?.Text ?? "");
}
