using System.Collections.Concurrent;
using System.Reflection;
using System.Xml.Linq;

namespace MailProxy.EndToEnd.Tests.Configuration;

/// <summary>Reads the <c>summary</c> comments of settings from the XML files that the compiler writes beside the assemblies.</summary>
internal static class Summaries
{
    private static readonly ConcurrentDictionary<Assembly, Dictionary<string, XElement>> Members = new();

    /// <summary>Returns the summary of a property or of an enum's member, as one line.</summary>
    public static string Of(MemberInfo member)
    {
        var type = member.DeclaringType!;
        var name = $"{type.FullName!.Replace('+', '.')}.{member.Name}";
        var summary = Members.GetOrAdd(type.Assembly, Read).GetValueOrDefault((member is FieldInfo ? "F:" : "P:") + name)?.Element("summary");
        return summary is { HasElements: false }
            ? string.Join(' ', summary.Value.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
            : throw new InvalidOperationException($"{name} needs a <summary> in plain text, without other tags. It is the setting's description for operators.");
    }

    private static Dictionary<string, XElement> Read(Assembly assembly) =>
        XDocument.Load(Path.ChangeExtension(assembly.Location, ".xml")).Descendants("member")
            .DistinctBy(member => (string)member.Attribute("name")!)
            .ToDictionary(member => (string)member.Attribute("name")!);
}
