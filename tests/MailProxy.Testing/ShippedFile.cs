namespace MailProxy.Testing;

/// <summary>Files of this repository as users get them.</summary>
public static class ShippedFile
{
    private static readonly string Root = FindRoot();

    /// <summary>Returns the path of a file in the repository.</summary>
    public static string Path(params string[] parts) => System.IO.Path.Combine([Root, .. parts]);

    /// <summary>Returns the text of a file in the repository.</summary>
    public static string Read(params string[] parts) => File.ReadAllText(Path(parts));

    private static string FindRoot()
    {
        var folder = AppContext.BaseDirectory;
        while (!File.Exists(System.IO.Path.Combine(folder, "MailProxy.sln")))
        {
            folder = System.IO.Path.GetDirectoryName(folder)!;
        }

        return folder;
    }
}
