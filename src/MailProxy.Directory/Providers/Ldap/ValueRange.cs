namespace MailProxy.Directory.Providers.Ldap;

// description = attribute ";range=" first "-" (last / "*")            MS-ADTS 3.1.1.3.1.3.3

/// <summary>
/// An attribute name with a range, such as <c>member;range=0-1499</c>. If an attribute has more than 1,500 values, Active Directory returns them in parts, and
/// adds each part's range to the attribute's name.
/// </summary>
/// <param name="Attribute">The name of the attribute without the range, such as <c>member</c>.</param>
/// <param name="Next">The index of the first value in the next part, or null if this is the last part.</param>
internal readonly record struct ValueRange(string Attribute, int? Next)
{
    private const string Option = ";range=";

    /// <summary>Reads the name of an attribute. Returns false if the name has no range such as <c>;range=0-1499</c>.</summary>
    public static bool TryParse(string description, out ValueRange range)
    {
        range = default;
        var at = description.IndexOf(Option, StringComparison.OrdinalIgnoreCase);
        if (at <= 0 || description[(at + Option.Length)..].Split('-') is not [var first, var last] || !TryNumber(first, out _))
        {
            return false;
        }

        if (last == "*")
        {
            range = new ValueRange(description[..at], null);
            return true;
        }

        if (!TryNumber(last, out var number))
        {
            return false;
        }

        range = new ValueRange(description[..at], number + 1);
        return true;
    }

    public static string From(string attribute, int first) => string.Create(CultureInfo.InvariantCulture, $"{attribute}{Option}{first}-*");

    // int.MaxValue is refused, because the next range begins at this number plus 1, which would overflow.
    private static bool TryNumber(string text, out int number) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out number) && number < int.MaxValue;
}
