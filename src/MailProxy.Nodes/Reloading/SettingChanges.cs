using System.Collections;

namespace MailProxy.Nodes.Reloading;

/// <summary>Finds the settings that differ between two configurations. Returns only the settings' names, because values may be secret.</summary>
public static class SettingChanges
{
    /// <summary>Returns the names of changed settings, such as <c>Limits:Idle</c>. A list counts as one setting.</summary>
    public static IReadOnlyList<string> Between(object before, object after)
    {
        var changed = new List<string>();
        Compare(before, after, "", changed);
        return changed;
    }

    private static void Compare(object before, object after, string path, List<string> changed)
    {
        foreach (var property in Settings(before.GetType()))
        {
            var (left, right) = (property.GetValue(before), property.GetValue(after));
            var name = path + property.Name;
            if (left is not null && right is not null && IsGroup(property.PropertyType))
            {
                Compare(left, right, name + ":", changed);
            }
            else if (!IsSame(left, right))
            {
                changed.Add(name);
            }
        }
    }

    private static bool IsSame(object? left, object? right)
    {
        if (left is null || right is null || left is string || left is not IEnumerable many)
        {
            if (left is null || right is null || !IsGroup(left.GetType()))
            {
                return Equals(left, right);
            }

            return left.GetType() == right.GetType() && Between(left, right).Count == 0;
        }

        // The entries of a dictionary are equal if all their properties are equal.
        return many.Cast<object?>().SequenceEqual(((IEnumerable)right).Cast<object?>(), SameElements.Instance);
    }

    private static IEnumerable<PropertyInfo> Settings(Type type) =>
        type.GetProperties(BindingFlags.Public | BindingFlags.Instance)
            .Where(property => property.GetIndexParameters().Length == 0
                && (property.SetMethod is { IsPublic: true } || IsList(property.PropertyType) || IsPair(type)));

    private static bool IsList(Type type) => type != typeof(string) && type.IsGenericType && typeof(IEnumerable).IsAssignableFrom(type);

    private static bool IsPair(Type type) => type.IsGenericType && type.GetGenericTypeDefinition() == typeof(KeyValuePair<,>);

    private static bool IsGroup(Type type) => IsPair(type) || SettingNames.IsSection(type);

    private sealed class SameElements : IEqualityComparer<object?>
    {
        public static SameElements Instance { get; } = new();

        public new bool Equals(object? x, object? y) => IsSame(x, y);

        public int GetHashCode(object? obj) => 0;
    }
}
