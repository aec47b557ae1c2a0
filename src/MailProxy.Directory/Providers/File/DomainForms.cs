namespace MailProxy.Directory.Providers.File;

/// <summary>
/// Converts international domains between their two forms (RFC 5890 2.3.2.1). People type the Unicode form, <c>münchen.example</c>. DNS and most mail use the
/// ASCII form, <c>xn--mnchen-3ya.example</c>.
/// </summary>
internal static class DomainForms
{
    private static readonly IdnMapping Mapping = new();

    /// <summary>
    /// Returns the ASCII form of a domain. Domains are always compared in their ASCII form. A domain that has no ASCII form is returned unchanged.
    /// </summary>
    public static string ToAscii(string domain)
    {
        if (Ascii.IsValid(domain))
        {
            return domain;
        }

        try
        {
            return Mapping.GetAscii(domain);
        }
        catch (ArgumentException)
        {
            // The domain is too long for DNS, or has characters that DNS does not allow.
            return domain;
        }
    }

    /// <summary>Returns the Unicode form of a domain. A domain without international letters is returned unchanged.</summary>
    public static string ToLetters(string domain)
    {
        if (!domain.Contains("xn--", StringComparison.Ordinal))
        {
            return domain;
        }

        try
        {
            // Punycode can hide control characters from the checks of a name.
            var letters = Mapping.GetUnicode(domain);
            return letters.Any(char.IsControl) ? domain : letters;
        }
        catch (ArgumentException)
        {
            return domain;
        }
    }
}
