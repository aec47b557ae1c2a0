using MailProxy.Proxy.Traffic;

namespace MailProxy.Configuration;

/// <summary>The settings in which proxies should agree, because a user would notice which proxy the load balancer has chosen.</summary>
internal static class ComparedSettings
{
    private static readonly string[] Sections =
    [
        nameof(ProxyConfig.Authentication), nameof(ProxyConfig.Directory), nameof(ProxyConfig.Stores), nameof(ProxyConfig.Relay),
        nameof(ProxyConfig.Submission), nameof(ProxyConfig.Milter), nameof(ProxyConfig.Limits),
    ];

    // Settings whose names end so are secret, or belong to one machine: its files, the servers near it, and its size.
    private static readonly string[] OwnEndings =
    [
        "Password", "Secret", "ConnectionString", "Headers", "File", "Path", "Certificate", "Key", "Authorities", "Urls", "Sources", "User",
        "BindDn", "ClientId", "Connections", "Waiting", "Entries", "PerSecond", "AtOnce", "SpoolMemory", "SpoolSize",
    ];

    private static readonly string[] OwnSettings = ["Ldap:Servers", "Milter:Servers:Address"];

    /// <summary>Returns the digests of the values, by the settings' names. A list counts as one setting.</summary>
    public static Dictionary<string, string> DigestsOf(ProxyConfig config) => Sections
        .SelectMany(section => ValuesOf(typeof(ProxyConfig).GetProperty(section)!.GetValue(config), section))
        .Where(setting => !MayDiffer(config, setting.Name))
        .ToDictionary(setting => setting.Name, setting => Digests.Of(setting.Text));

    public static bool MayDiffer(ProxyConfig config, string name) => config.Watch.MayDiffer.Exists(path => SettingNames.IsAtOrBelow(name, path));

    public static IEnumerable<string> Validate(WatchOptions watch) => watch.MayDiffer.Where(path => !IsSetting(path))
        .Select(path => $"Watch:MayDiffer: '{path}' is no setting and no section. Write it like Limits:MessageSize or Milter.");

    private static bool IsSetting(string path)
    {
        var section = typeof(ProxyConfig);
        foreach (var name in path.Split(':'))
        {
            section = SettingNames.Of(section).FirstOrDefault(one => one.Name.Equals(name, StringComparison.OrdinalIgnoreCase))?.PropertyType;
            if (section is null)
            {
                return false;
            }
        }

        return true;
    }

    internal static IEnumerable<(string Name, string Text)> ValuesOf(object? value, string path)
    {
        if (value is not null && SettingNames.IsSection(value.GetType()))
        {
            return SettingNames.Of(value.GetType())
                .Select(property => (Property: property, Path: $"{path}:{property.Name}"))
                .Where(setting => !IsOwn(setting.Property, setting.Path))
                .SelectMany(setting => ValuesOf(setting.Property.GetValue(value), setting.Path));
        }

        if (value is IEnumerable list and not string)
        {
            var values = list.Cast<object?>().SelectMany(element => ValuesOf(element, path));
            return [(path, string.Join('\n', values.Where(one => !IsUnsetAddition(one))))];
        }

        return [(path, Convert.ToString(value, CultureInfo.InvariantCulture) ?? "")];
    }

    // A list has one digest, which must stay that of a node of 1.2.0 with the same file.
    private static bool IsUnsetAddition((string Name, string Text) value) => value is ("Stores:Access:Addresses" or "Stores:Access:Login", "");

    // A section such as Directory:File, and a switch or limit such as Limits:SessionsPerUser, only have a similar name.
    private static bool IsOwn(PropertyInfo property, string path) =>
        Array.Exists(OwnSettings, own => path.EndsWith(own, StringComparison.Ordinal))
        || (Array.Exists(OwnEndings, ending => property.Name.EndsWith(ending, StringComparison.Ordinal))
            && !SettingNames.IsSection(property.PropertyType) && property.PropertyType != typeof(bool)
            && !property.Name.EndsWith("PerUser", StringComparison.Ordinal));
}
