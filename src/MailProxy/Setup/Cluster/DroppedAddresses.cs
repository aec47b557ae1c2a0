using System.Text.Json.Nodes;

namespace MailProxy.Setup.Cluster;

/// <summary>Keeps an outdated users' file from the machines, where it would bounce the mail of newer users.</summary>
internal static class DroppedAddresses
{
    private const int MostNamed = 10;

    /// <exception cref="IOException">A users' file lacks addresses that the copy in the machine's folder has.</exception>
    public static void RequireNone(MachineFolder folder, OutputFolder output)
    {
        foreach (var name in folder.UsersFiles)
        {
            var path = $"{folder.Machine.Name}/{name}";
            if (output.Read(path) is not { } earlier || earlier.SequenceEqual(folder.Files[name]) || output.IsEdited(path))
            {
                continue;
            }

            var dropped = AddressesIn(earlier).Except(AddressesIn(folder.Files[name]), StringComparer.OrdinalIgnoreCase).ToList();
            if (dropped.Count > 0)
            {
                throw new IOException(
                    $"{Path.GetFileName(name)} lacks {dropped.Count} of the names in {output.PathOf(path)}, such as "
                    + $"{PrintableText.Of(string.Join(", ", dropped.Take(MostNamed)))}. Their mail would bounce. "
                    + "If you have removed them on purpose, add --drop-users. Nothing was written.");
            }
        }
    }

    // Both files have passed the check of a proxy's configuration.
    private static IEnumerable<string> AddressesIn(byte[] octets)
    {
        using var text = new StreamReader(new MemoryStream(octets));
        var file = ClusterFile.Parse(Encoding.UTF8.GetBytes(text.ReadToEnd()));
        var users = (file["users"] as JsonArray ?? []).OfType<JsonObject>();
        var names = users.SelectMany(user => (user["aliases"] as JsonArray ?? []).Prepend(user["name"]));
        var groups = (file["aliases"] as JsonObject ?? []).Select(group => group.Key);
        return names.Concat(file["domains"] as JsonArray ?? []).Select(name => $"{name}").Concat(groups);
    }
}
