using MailProxy.Directory;
using MailProxy.Routing.Consul;

namespace MailProxy.Nodes.Configuration;

/// <summary>Finds CRLs in the files of servers' CAs. The clients of Consul, LDAP, HTTP and the databases would skip them without a word.</summary>
public static class UnusedCrls
{
    /// <summary>Returns an error for each such file.</summary>
    public static IEnumerable<string> Find(object config, ConsulOptions consul) =>
        from named in CertificateReview.Texts(config, "").SelectMany(FilesOf).Concat(FilesOf(consul))
        where File.Exists(named.File)
        let problem = PemFiles.FindCrl(named.File)
        where problem is not null
        select $"{named.Setting}: {problem}";

    private static IEnumerable<(string Setting, string File)> FilesOf((string Setting, string Name, string Value) text) => text.Name switch
    {
        "Authorities" => [(text.Setting, text.Value)],
        "ConnectionString" => DirectoryTrust.FilesIn(text.Value).Select(file => (text.Setting, file)),
        _ => [],
    };

    private static IEnumerable<(string Setting, string File)> FilesOf(ConsulOptions written)
    {
        var consul = ConsulEnvironment.Apply(written, Environment.GetEnvironmentVariable);
        return consul.CaFile.Length == 0 && System.IO.Directory.Exists(consul.CaPath)
            ? System.IO.Directory.GetFiles(consul.CaPath).Select(file => ("Consul:CaPath", file))
            : [("Consul:CaFile", consul.CaFile)];
    }
}
