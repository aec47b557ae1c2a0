using System.Text.Json.Nodes;

namespace MailProxy.Setup.Cluster;

/// <summary>Brings the settings that the operator wrote into the cluster's file to a node, with the files that they name.</summary>
internal sealed class OwnSettings(ClusterFile cluster, MachineFolder folder)
{
    /// <summary>Sections are merged. A value or a list replaces the other, but the entries of <c>Stores:Access</c> are merged by store.</summary>
    public static void Merge(JsonObject config, IEnumerable<KeyValuePair<string, JsonNode?>> more)
    {
        foreach (var (name, value) in more.Where(setting => setting.Value is not null))
        {
            switch (config[name], value)
            {
                case (JsonObject section, JsonObject further):
                    Merge(section, further);
                    break;
                case (JsonArray list, JsonArray further) when name.Equals("Access", StringComparison.OrdinalIgnoreCase):
                    MergeByStore(list, further);
                    break;
                default:
                    config[name] = value!.DeepClone();
                    break;
            }
        }
    }

    /// <exception cref="InvalidConfigurationException">The node would not start.</exception>
    public void CompleteAndCheck<T>(string name)
        where T : class, INodeConfig, new()
    {
        // Only its owner can open this folder.
        var draft = System.IO.Directory.CreateTempSubdirectory("mailproxy-init-");
        try
        {
            var config = Path.Combine(draft.FullName, name);
            File.WriteAllBytes(config, folder.Files[$"{NodeFiles.Folder}/{name}"]);
            var values = ConfigFile.Read(config).Values.Where(one => one.Value is { Length: > 0 }).ToList();
            var elsewhere = values.Where(one => IsOfMachine(one.Key, one.Value!)).Select(one => one.Key).ToList();
            Refuse(values.Where(one => NamesFile(one.Key, one.Value!) && !elsewhere.Contains(one.Key)).Select(one => Take(one.Key, one.Value!)));
            foreach (var (path, content) in folder.Files.Where(file => Path.GetDirectoryName(file.Key) == NodeFiles.Folder))
            {
                File.WriteAllBytes(Path.Combine(draft.FullName, Path.GetFileName(path)), content);
            }

            // What only the machine has is checked there, by its install script.
            var errors = ConfigurationLoader.LoadWithoutValidation<T>(config, [], withEnvironment: false).Validate();
            Refuse(errors.Where(error => !elsewhere.Contains(SettingOrigins.PathOf(error), StringComparer.OrdinalIgnoreCase))
                .Select(error => QuotedValues.Hide(error, values, draft.FullName))
                .Select(error => error.Replace(draft.FullName, Path.GetDirectoryName(cluster.FullName), StringComparison.Ordinal)));
        }
        finally
        {
            draft.Delete(recursive: true);
        }
    }

    private static void MergeByStore(JsonArray entries, JsonArray further)
    {
        var earlier = entries.OfType<JsonObject>().ToList();
        foreach (var entry in further)
        {
            if (entry is JsonObject settings && earlier.Find(known => JsonNode.DeepEquals(known["Store"], settings["Store"])) is { } same)
            {
                Merge(same, settings);
            }
            else
            {
                entries.Add(entry?.DeepClone());
            }
        }
    }

    // Switches such as RequireClientCertificate, and the time KeepKeys, only have similar names.
    private static bool NamesFile(string setting, string value) =>
        ConfigPaths.NamesFile(setting, StringComparison.OrdinalIgnoreCase) && !bool.TryParse(value, out _)
        && !setting.EndsWith(":KeepKeys", StringComparison.OrdinalIgnoreCase);

    private static bool IsOfMachine(string setting, string value) =>
        value.Contains("${", StringComparison.Ordinal) || (NamesFile(setting, value) && value.StartsWith('/'));

    // Copies a file that a setting names. Returns the error, or null.
    private string? Take(string setting, string name)
    {
        var (source, target) = (Path.Combine(Path.GetDirectoryName(cluster.FullName)!, name), $"{NodeFiles.Folder}/{name}");
        if (folder.Files.TryGetValue(target, out var own))
        {
            var differs = File.Exists(source) && !File.ReadAllBytes(source).SequenceEqual(own);
            return differs ? $"{setting}: the cluster has a file {name} of its own. Give {source} another name." : null;
        }

        // The name stands in the install script.
        if (StoreId.Problem(name) is not null)
        {
            return $"{setting}: name a file beside this one, by letters, digits, '-', '_' and '.', or give a full path on the machines.";
        }

        if (!File.Exists(source))
        {
            var advice = setting == "Directory:File:Path"
                ? $" Make it by 'mailproxy import' or 'mailproxy user add', with --users {name}, or name your directory in Proxy:Directory." : "";
            return $"{setting}: there is no file {source}.{advice}";
        }

        if (setting.EndsWith(":File:Path", StringComparison.OrdinalIgnoreCase))
        {
            folder.UsersFiles.Add(target);
        }

        folder.Files[target] = File.ReadAllBytes(source);
        return null;
    }

    private void Refuse(IEnumerable<string?> errors)
    {
        if (errors.OfType<string>().ToList() is { Count: > 0 } found)
        {
            throw new InvalidConfigurationException($"Nothing was written, because {folder.Machine.Name} would not start", found);
        }
    }
}
