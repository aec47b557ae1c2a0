using static MailProxy.Operations.Status.ProblemKinds;

namespace MailProxy.Operations.Status;

/// <summary>Finds the settings and the users' files in which proxies differ.</summary>
internal static class SettingsComparison
{
    private const int MostNames = 3;

    public static IEnumerable<Finding> Find(IReadOnlyList<NodeFindings> nodes)
    {
        var told = nodes.Select(node => (node.Node, node.Settings)).ToList();
        if (Camps(told.Select(one => (one.Node, one.Settings.Users))) is { } files)
        {
            yield return DirectoriesDisagree.At("", $"the users' files differ: {files}");
        }

        List<string> differing =
        [
            .. from role in told.GroupBy(one => one.Settings.Role)
               from name in role.SelectMany(one => one.Settings.Digests.Keys).Distinct().Order(StringComparer.Ordinal)
               let camps = Camps(role.Select(one => (one.Node, one.Settings.Digests.GetValueOrDefault(name))))
               where camps is not null
               select $"{name} ({camps})",
        ];
        if (differing.Count > 0)
        {
            yield return SettingsDisagree.At("", Some(differing, "; "));
        }
    }

    /// <summary>Returns who agrees with whom, such as <c>a, b against c</c>. Null if all agree who have a value.</summary>
    public static string? Camps(IEnumerable<(string Node, string? Value)> values)
    {
        var camps = values.Where(one => one.Value is not null).GroupBy(one => one.Value, one => one.Node).OrderByDescending(camp => camp.Count()).ToList();
        return camps.Count < 2 ? null : Some([.. camps.Select(camp => Some([.. camp], ", "))], " against ");
    }

    public static string Some(IReadOnlyList<string> texts, string separator) =>
        string.Join(separator, texts.Take(MostNames)) + (texts.Count > MostNames ? $" and {texts.Count - MostNames} more" : "");
}
