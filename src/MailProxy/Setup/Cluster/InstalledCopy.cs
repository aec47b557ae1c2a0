namespace MailProxy.Setup.Cluster;

/// <summary>A file that <c>init cluster</c> has copied from beside the cluster's file to a node's folder.</summary>
internal static class InstalledCopy
{
    /// <exception cref="IOException">The users' file is such a copy, so a change would reach no other node.</exception>
    public static void RequireOriginal(string usersFile)
    {
        var configuration = Path.Combine(Path.GetDirectoryName(usersFile) ?? "", SetupFolder.Proxy);
        var name = Path.GetFileName(usersFile);
        if (IsWritten(configuration) && ConfigFile.Read(configuration).Values.Any(setting => setting.Value == name))
        {
            throw new IOException(
                $"{usersFile} is one node's copy, so the other nodes of the cluster would lack the change. Nothing was changed. "
                + $"Repeat this command beside cluster.json with --users {name}, and install the folders again (docs/cluster.md).");
        }
    }

    private static bool IsWritten(string configuration)
    {
        try
        {
            return File.ReadLines(configuration).FirstOrDefault() == $"// {MachineFolder.Heading}";
        }
        catch (Exception exception) when (exception is FileNotFoundException or DirectoryNotFoundException or UnauthorizedAccessException)
        {
            // Whoever may change an installed copy may read its configuration.
            return false;
        }
    }
}
