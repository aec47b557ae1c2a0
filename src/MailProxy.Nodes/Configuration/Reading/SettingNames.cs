using System.Collections;

namespace MailProxy.Nodes.Configuration.Reading;

public static class SettingNames
{
    private static readonly string[] SecretEndings = ["Password", "Token", "Auth", "Secret"];

    public static IEnumerable<PropertyInfo> Of(Type type) =>
        type.GetProperties(BindingFlags.Public | BindingFlags.Instance)
            .Where(property => property.SetMethod is { IsPublic: true } || ElementType(property.PropertyType) is not null);

    /// <summary>Returns the type of a list's elements or of a dictionary's values; null if the type is neither a list nor a dictionary.</summary>
    public static Type? ElementType(Type type) =>
        type != typeof(string) && typeof(IEnumerable).IsAssignableFrom(type) && type.IsGenericType ? type.GetGenericArguments()[^1] : null;

    /// <summary>Returns the type of a dictionary's keys; null if the type is not a dictionary.</summary>
    public static Type? KeyType(Type type) => typeof(IDictionary).IsAssignableFrom(type) ? type.GetGenericArguments()[0] : null;

    public static bool IsSection(Type type) => type.IsClass && type.Namespace?.StartsWith("MailProxy", StringComparison.Ordinal) == true;

    public static bool IsValue(Type type) => type.IsPrimitive || type.IsEnum || type == typeof(string) || type == typeof(TimeSpan);

    /// <param name="name">The name of a setting whose value is a text.</param>
    public static bool IsSecret(string name) => Array.Exists(SecretEndings, ending => name.EndsWith(ending, StringComparison.Ordinal));

    /// <param name="name">The name of a setting whose value is a text, or a list of texts.</param>
    public static bool MayHoldSecret(string name) => IsSecret(name) || name is "ConnectionString" or "Headers" or "AuthHeaders";

    /// <summary>Returns true if the path is the given section, or lies below it.</summary>
    public static bool IsAtOrBelow(string path, string section) =>
        path.Equals(section, StringComparison.OrdinalIgnoreCase) || path.StartsWith(section + ":", StringComparison.OrdinalIgnoreCase);

    /// <summary>
    /// Returns the second sentence of an error about an unknown setting. This sentence names the setting that was probably meant. If no setting is similar, the
    /// sentence lists all settings of the section.
    /// </summary>
    public static string Suggest(string written, Type section, Type root)
    {
        var names = Of(section).Select(property => property.Name).ToList();
        if (NearestName.Find(written, names) is { } near)
        {
            return $"Did you mean {near}?";
        }

        var elsewhere = Paths(root, "").Where(path => path.EndsWith(":" + written, StringComparison.OrdinalIgnoreCase)).Take(3).ToList();
        return elsewhere.Count > 0 ? $"Did you mean {string.Join(" or ", elsewhere)}?" : $"Possible settings: {string.Join(", ", names)}.";
    }

    // Lists the paths of all settings below a section. Settings in lists have the index 0, such as Listeners:0:Port.
    private static IEnumerable<string> Paths(Type section, string prefix) => Of(section).SelectMany(property =>
    {
        var path = prefix + property.Name;
        var type = Nullable.GetUnderlyingType(property.PropertyType) ?? property.PropertyType;
        if (ElementType(type) is { } element && KeyType(type) is null)
        {
            (type, path) = (element, path + ":0");
        }

        return IsValue(type) || ElementType(type) is not null ? [path] : Paths(type, path + ":").Prepend(path);
    });
}
