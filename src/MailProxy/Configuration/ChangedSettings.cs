namespace MailProxy.Configuration;

/// <summary>Lists the settings that differ from their defaults, without secrets.</summary>
internal static class ChangedSettings
{
    /// <param name="folder">The folder of the configuration file, against which the defaults' file names are resolved too.</param>
    public static IEnumerable<string> LinesOf(INodeConfig config, string folder)
    {
        var errors = config.Validate().ToList();
        foreach (var (path, text, isText) in OfSection(config, DefaultsOf(config.GetType(), folder), "", folder))
        {
            // A refused value has no known form, so a password may be anywhere in it. Files need not exist here.
            var isRefused = isText && !ConfigPaths.NamesFile(path) && errors.Exists(error => IsAbout(error, path, text));
            var shown = isRefused ? SettingSecrets.Hidden : isText ? SettingSecrets.Hide(path, text) : text;
            yield return $"{path} = {PrintableText.Of(shown)}".TrimEnd();
        }
    }

    private static bool IsAbout(string error, string path, string text) =>
        text.Length > 0 && SettingNames.IsAtOrBelow(path, SettingOrigins.PathOf(error)) && error.Contains($"'{text}'", StringComparison.Ordinal);

    private static IEnumerable<(string Path, string Text, bool IsText)> OfSection(object section, object defaults, string prefix, string folder)
    {
        foreach (var property in SettingNames.Of(section.GetType()))
        {
            foreach (var line in Of(property.GetValue(section), property.GetValue(defaults), prefix + property.Name, folder))
            {
                yield return line;
            }
        }
    }

    private static IEnumerable<(string Path, string Text, bool IsText)> Of(object? value, object? usual, string path, string folder)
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

        return [(path, text, value is string)];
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
}
