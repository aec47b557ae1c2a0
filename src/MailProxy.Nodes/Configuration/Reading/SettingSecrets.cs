using System.Text.RegularExpressions;

namespace MailProxy.Nodes.Configuration.Reading;

/// <summary>Keeps the passwords and keys in a configuration out of the list of its settings.</summary>
public static partial class SettingSecrets
{
    public const string Hidden = "(hidden)";

    /// <summary>Returns the value of a setting as it may be shown.</summary>
    public static string Hide(string path, string text)
    {
        // The entries of a list have numbers as names.
        var name = path.Split(':').Last(step => !char.IsAsciiDigit(step[0]));
        return SettingNames.MayHoldSecret(name) ? Hidden : HideInAddress(text);
    }

    /// <summary>Returns an address without its login and options, and any other text as it is.</summary>
    private static string HideInAddress(string text)
    {
        // The value is not validated, so it may be an address in another program's form, or have a password that is not escaped.
        var address = Address().Match(text);
        if (!address.Success)
        {
            return text;
        }

        var (scheme, rest) = (address.Groups["scheme"].Value, address.Groups["rest"].Value);
        var hostStart = rest.LastIndexOf('@') + 1;
        var options = OptionsStart().Match(rest);
        var login = hostStart > 0 ? $"{Hidden}@" : "";
        if (!options.Success)
        {
            return $"{scheme}{login}{rest[hostStart..]}";
        }

        // The "@" may belong to an option, or the "?" to the password.
        if (options.Index < hostStart)
        {
            return $"{scheme}{Hidden}";
        }

        return $"{scheme}{login}{rest[hostStart..options.Index]}{options.Value}{Hidden}";
    }

    // A URL, or a text that begins as "user:", "host:", "host/" or "host," does. Queries, filters and mail addresses do not.
    [GeneratedRegex(@"^((?<scheme>[A-Za-z][A-Za-z0-9+.-]*://)|(?=[\w.@+\[-]*:|[\w.-]+[/,]))(?<rest>.*)$", RegexOptions.Singleline)]
    private static partial Regex Address();

    // A URL's query, or a password as in a connection string for Redis.
    [GeneratedRegex(@"\?|password\s*=", RegexOptions.IgnoreCase)]
    private static partial Regex OptionsStart();
}
