using System.Xml.Linq;

namespace MailProxy.Architecture.Tests;

/// <summary>A .csproj file.</summary>
internal sealed class ProjectFile
{
    public ProjectFile(string file)
    {
        File = file;
        Name = Path.GetFileNameWithoutExtension(file);
        var xml = XDocument.Load(file);
        References = [.. Included(xml, "ProjectReference").Select(path => Path.GetFileNameWithoutExtension(path.Replace('\\', '/')))];
        Packages = [.. Included(xml, "PackageReference")];
        Usings = [.. Included(xml, "Using")];
    }

    public string File { get; }

    public string Name { get; }

    /// <summary>The names of the projects that this project references.</summary>
    public IReadOnlyList<string> References { get; }

    /// <summary>Packages that it refers to directly.</summary>
    public IReadOnlyList<string> Packages { get; }

    /// <summary>Namespaces that every file of the project uses.</summary>
    public IReadOnlyList<string> Usings { get; }

    private static IEnumerable<string> Included(XDocument xml, string element) =>
        xml.Descendants(element).Select(reference => (string?)reference.Attribute("Include")).OfType<string>();
}
