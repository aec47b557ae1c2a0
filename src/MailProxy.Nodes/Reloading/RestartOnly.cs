namespace MailProxy.Nodes.Reloading;

/// <summary>
/// Finds settings that can only change at a restart: those with the attribute <see cref="RestartOnlyAttribute"/>, and a node's first certificate.
/// </summary>
public static class RestartOnly
{
    /// <param name="path">The setting, such as <c>Limits:Idle</c>.</param>
    /// <param name="servesTls">True if the node already has a certificate. A restart is needed only to add the first certificate.</param>
    public static bool Has<TConfig>(string path, bool servesTls)
        where TConfig : INodeConfig
    {
        var section = typeof(TConfig);
        var names = path.Split(':');
        foreach (var (index, name) in names.Index())
        {
            var property = section.GetProperty(name)!;
            if (IsMarked(property))
            {
                return !ExceptionsIn(property).Any(setting => setting.Name == names.ElementAtOrDefault(index + 1));
            }

            section = property.PropertyType;
        }

        return !servesTls && SettingNames.IsAtOrBelow(path, nameof(INodeConfig.Tls));
    }

    /// <summary>Restores the old values of settings that need a restart, so that the node can use all other new settings at once.</summary>
    public static void Keep(INodeConfig running, INodeConfig next, bool servesTls)
    {
        KeepMarked(running, next);
        if (!servesTls)
        {
            next.Tls = running.Tls;
        }
    }

    private static void KeepMarked(object running, object next)
    {
        foreach (var property in SettingNames.Of(next.GetType()))
        {
            if (IsMarked(property))
            {
                property.SetValue(next, KeptValueOf(property, running, next));
            }
            else if (SettingNames.IsSection(property.PropertyType))
            {
                KeepMarked(property.GetValue(running)!, property.GetValue(next)!);
            }
        }
    }

    private static object? KeptValueOf(PropertyInfo property, object running, object next)
    {
        var exceptions = ExceptionsIn(property).ToList();
        if (exceptions.Count == 0)
        {
            return property.GetValue(running);
        }

        // The running section must not change, because the reload may still be refused.
        var clone = typeof(object).GetMethod(nameof(MemberwiseClone), BindingFlags.Instance | BindingFlags.NonPublic)!;
        var kept = clone.Invoke(property.GetValue(running), null);
        exceptions.ForEach(setting => setting.SetValue(kept, setting.GetValue(property.GetValue(next))));
        return kept;
    }

    private static IEnumerable<PropertyInfo> ExceptionsIn(PropertyInfo section) => SettingNames.IsSection(section.PropertyType)
        ? SettingNames.Of(section.PropertyType).Where(setting => setting.IsDefined(typeof(AppliedAtReloadAttribute)))
        : [];

    private static bool IsMarked(PropertyInfo property) => property.IsDefined(typeof(RestartOnlyAttribute));
}
