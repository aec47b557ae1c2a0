using System.Text.RegularExpressions;

namespace MailProxy.Configuration;

/// <summary>Lists the settings that differ from their defaults, without secrets.</summary>
internal static partial class ChangedSettings
{
    private const string Hidden = "(hidden)";

    /// <param name="folder">The folder of the configuration file, against which the defaults' file names are resolved too.</param>
    public static IEnumerable<string> LinesOf(INodeConfig config, string folder) =>
        OfSection(config, DefaultsOf(config.GetType(), folder), "", folder);

    private static IEnumerable<string> OfSection(object section, object defaults, string prefix, string folder)
    {
        foreach (var property in SettingNames.Of(section.GetType()))
        {
            foreach (var line in Of(property.GetValue(section), property.GetValue(defaults), prefix + property.Name, folder))
            {
                yield return line;
            }
        }
    }

    private static IEnumerable<string> Of(object? value, object? usual, string path, string folder)
    {
        if (value is not null && SettingNames.IsSection(value.GetType()))
        {
            return OfSection(value, usual ?? DefaultsOf(value.GetType(), folder), $"{path}:", folder);
        }

        if (value is IDictionary entries)
        {
            return entries.Keys.Cast<object>().SelectMany(key => Of(entries[key], null, $"{path}:{TextOf(key)}", folder));
        }

        if (value is IEnumerable<object> list)
        {
            var isUsual = usual is IEnumerable<object> usualList && list.SequenceEqual(usualList);
            return isUsual ? [] : list.SelectMany((entry, index) => Of(entry, null, $"{path}:{index}", folder));
        }

        var text = TextOf(value);
        if (text == TextOf(usual))
        {
            return [];
        }

        return [$"{path} = {PrintableText.Of(value is string ? WithoutSecrets(path, text) : text)}".TrimEnd()];
    }

    private static object DefaultsOf(Type section, string folder)
    {
        var defaults = Activator.CreateInstance(section)!;
        ConfigPaths.Resolve(defaults, folder);
        return defaults;
    }

    private static string TextOf(object? value) => value switch
    {
        null => "",
        bool or Enum => value.ToString()!.ToLowerInvariant(),
        IEnumerable list and not string => string.Join(", ", list.Cast<object>().Select(TextOf)),
        _ => SettingRanges.Text(value),
    };

    private static string WithoutSecrets(string path, string text)
    {
        // The entries of a list have numbers as names.
        if (SettingNames.MayHoldSecret(path.Split(':').Last(name => !char.IsAsciiDigit(name[0]))))
        {
            return Hidden;
        }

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
