using System.Xml;

namespace MailProxy.Http.Autoconfig;

/// <summary>An Autodiscover request ([MS-OXDSCLI], section 2.2.3). A member is null if the request lacks its element.</summary>
internal sealed record AutodiscoverQuestion(string? Address, string? Schema)
{
    /// <summary>The maximum size of a request in octets. Outlook's requests have less than 1 kB.</summary>
    public const int Longest = 64 * 1024;

    // The maximum depth of elements. Outlook's requests have three levels.
    private const int Deepest = 16;

    private static readonly XmlReaderSettings Reading = new() { DtdProcessing = DtdProcessing.Prohibit, XmlResolver = null, MaxCharactersInDocument = Longest };

    /// <summary>Returns null if the request is malformed. Builds no XDocument, which would keep every name that a stranger sends in memory.</summary>
    public static AutodiscoverQuestion? Read(Stream body)
    {
        var question = new AutodiscoverQuestion(null, null);
        try
        {
            using var reader = XmlReader.Create(body, Reading);
            var element = "";
            while (reader.Read())
            {
                if (reader.Depth > Deepest)
                {
                    return null;
                }

                if (reader.NodeType is XmlNodeType.Element or XmlNodeType.EndElement)
                {
                    element = reader.NodeType == XmlNodeType.Element && !reader.IsEmptyElement ? reader.LocalName : "";
                }
                else if (reader.NodeType is XmlNodeType.Text or XmlNodeType.CDATA)
                {
                    question = element switch
                    {
                        "EMailAddress" when question.Address is null => question with { Address = reader.Value.Trim() },
                        "AcceptableResponseSchema" when question.Schema is null => question with { Schema = reader.Value.Trim() },
                        _ => question,
                    };
                }
            }

            return question;
        }
        catch (XmlException)
        {
            return null;
        }
    }
}
