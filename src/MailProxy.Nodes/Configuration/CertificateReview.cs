using System.Collections;
using System.Security.Cryptography.X509Certificates;

namespace MailProxy.Nodes.Configuration;

/// <summary>
/// Finds certificates that other servers and clients refuse, or will soon refuse. Files that cannot be read are left out, because validation reports them.
/// </summary>
public static class CertificateReview
{
    /// <summary>Returns a sentence for each certificate or CRL that is refused or expires soon.</summary>
    /// <param name="config">A section, or the whole configuration.</param>
    public static IEnumerable<string> Find(object config, DateTimeOffset now)
    {
        foreach (var (setting, _, file) in Named(config, "").Where(named => named.Setting.EndsWith(nameof(TlsOptions.ClientAuthorities), StringComparison.Ordinal)))
        {
            foreach (var problem in new TlsOptions { ClientAuthorities = file }.FindCrlProblems(now))
            {
                yield return $"{setting}: {problem}";
            }
        }

        foreach (var (setting, use, file) in Named(config, ""))
        {
            var all = Read(file);
            if (use == CertificateUse.Authority)
            {
                // Files with many CAs usually contain expired certificates. One valid certificate is enough, so only the one that expires last is checked.
                all = all.OrderByDescending(certificate => certificate.NotAfter).Take(1).ToList();
            }

            // The first certificate in a file is the node's own, and the certificates of the issuers follow.
            if (all.Count > 0 && CertificateFitness.FindFault(all[0], use, now) is { } fault)
            {
                yield return $"{setting}: the certificate in '{file}' {fault}, so it is refused.";
            }
            else if (all.Find(certificate => CertificateFitness.StageOf(certificate, now) != CertificateStage.Good) is { } ending)
            {
                yield return $"{setting}: a certificate in '{file}' ({CertificateNames.DnsNamesOf(ending)[0]}) {CertificateFitness.DescribeEnd(ending, now)}.";
            }
        }
    }

    /// <summary>Returns true if the first certificate of a file is valid for a host name or an IP address.</summary>
    public static bool IsValidFor(string file, string host) => Read(file) is [var first, ..] && first.MatchesHostname(host);

    /// <summary>Searches a section and its subsections for settings that name a certificate file.</summary>
    public static IEnumerable<(string Setting, CertificateUse Use, string File)> Named(object section, string prefix) =>
        from text in Texts(section, prefix)
        let use = UseOf(text.Name)
        where use is not null
        select (text.Setting, use.Value, text.Value);

    /// <summary>Returns the settings of a section and its subsections whose value is a text that is not empty.</summary>
    public static IEnumerable<(string Setting, string Name, string Value)> Texts(object section, string prefix)
    {
        foreach (var property in section.GetType().GetProperties(BindingFlags.Public | BindingFlags.Instance)
            .Where(property => property.GetIndexParameters().Length == 0))
        {
            var path = prefix + property.Name;
            if (property.PropertyType == typeof(string))
            {
                if (property.GetValue(section) is string { Length: > 0 } value)
                {
                    yield return (path, property.Name, value);
                }
            }
            else if (SettingNames.IsSection(property.PropertyType) && property.GetValue(section) is { } below)
            {
                foreach (var named in Texts(below, path + ":"))
                {
                    yield return named;
                }
            }
            else if (property.PropertyType.IsGenericType && property.GetValue(section) is IList list)
            {
                foreach (var named in list.Cast<object>()
                    .SelectMany((element, index) => SettingNames.IsSection(element.GetType()) ? Texts(element, $"{path}:{index}:") : []))
                {
                    yield return named;
                }
            }
        }
    }

    private static CertificateUse? UseOf(string name) => name switch
    {
        "Certificate" => CertificateUse.Server,
        "ClientCertificate" or "OperatorCertificate" => CertificateUse.Client,
        "Authorities" or "ClientAuthorities" or "CaFile" => CertificateUse.Authority,
        _ => null,
    };

    public static List<X509Certificate2> Read(string file)
    {
        try
        {
            return [.. PemFiles.LoadChain(file)];
        }
        catch (CertificateFileException)
        {
            // A file that cannot be read is no problem here: either its section is not in use, or validation has reported the error.
            return [];
        }
    }
}
