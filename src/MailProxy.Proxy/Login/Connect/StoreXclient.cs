using System.Text.RegularExpressions;
using MailProxy.Protocols.Addresses;

namespace MailProxy.Proxy.Login.Connect;

internal static partial class StoreXclient
{
    public static bool Takes(SmtpExtensions? offers, string attribute) =>
        offers?.Parameters("XCLIENT")?.Contains(attribute, StringComparer.OrdinalIgnoreCase) == true;

    /// <summary>Returns the arguments of XCLIENT for SMTP and LMTP, or an empty text if the store accepts none of the attributes.</summary>
    /// <param name="offered">The attributes that the store lists after XCLIENT in its reply to EHLO.</param>
    /// <param name="name">Null if the store is not to learn the client's host name.</param>
    public static string OfSmtp(StoreLeg leg, IReadOnlyCollection<string> offered, ClientName? name = null)
    {
        var attributes = Attributes(leg, Xclient.FormatAddress(leg.Client!.Address));
        if (leg.Smtp is { Helo: var helo })
        {
            // Dovecot refuses the command for an invalid name, and keeps the last client's for [UNAVAILABLE].
            attributes.Add(new("HELO", HostName().IsMatch(helo) || Ipv4Literal().IsMatch(helo) ? helo : "unknown"));
        }

        // Postfix would otherwise keep the proxy's own name, and with it each right that its rules give to that name.
        if (name is not null)
        {
            var none = name.IsUnknown ? "[TEMPUNAVAIL]" : "";
            attributes.Add(new("NAME", HostName().IsMatch(name.Verified) ? name.Verified : none));
            attributes.Add(new("REVERSE_NAME", HostName().IsMatch(name.Reverse) ? name.Reverse : none));
        }

        return Xclient.Format(attributes, offered);
    }

    /// <summary>Returns the arguments of XCLIENT for POP3 and ManageSieve, where IPv6 addresses have no prefix.</summary>
    /// <param name="offered">
    /// The attributes that the store lists. If the list is empty, all attributes are sent, because Dovecot lists none and accepts all.
    /// </param>
    public static string OfOthers(StoreLeg leg, IReadOnlyCollection<string> offered)
    {
        var attributes = Attributes(leg, AddressText.Plain(leg.Client!.Address).ToString());
        return Xclient.Format(attributes, offered.Count > 0 ? offered : attributes.ConvertAll(attribute => attribute.Key));
    }

    private static List<KeyValuePair<string, string>> Attributes(StoreLeg leg, string address)
    {
        List<KeyValuePair<string, string>> attributes =
        [
            new("ADDR", address), new("PORT", leg.Client!.Port.ToString(CultureInfo.InvariantCulture)), new("SESSION", leg.SessionId),
            new("TTL", leg.ProxyTtl.ToString(CultureInfo.InvariantCulture)),
        ];
        if (leg.TellLogin is { } login)
        {
            attributes.Add(new("LOGIN", login));
        }

        return attributes;
    }

    // RFC 1123 2.1.
    [GeneratedRegex(@"^(?![0-9.]*$)((?!-)[A-Za-z0-9-]{1,63}(?<!-)(\.(?!$)|$))+$")]
    private static partial Regex HostName();

    // RFC 5321 4.1.3.
    [GeneratedRegex(@"^\[((25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])(\.(?!\])|(?=\]))){4}\]$")]
    private static partial Regex Ipv4Literal();
}
