using System.Collections.ObjectModel;
using Certificate = System.Security.Cryptography.X509Certificates.X509Certificate2;
using Compiler = System.Runtime.CompilerServices;
using Context = System.Net.Security.SslStreamCertificateContext;
using X509 = System.Security.Cryptography.X509Certificates;

namespace MailProxy.Transport.Tls;

/// <summary>
/// Makes SslStream send a certificate's chain as its file has it. The projects Directory and Routing compile this file too, because they do not refer to
/// Transport. The file names its types by aliases, because each project has other global usings.
/// </summary>
internal static class SslStreamChain
{
    /// <param name="intermediates">The certificates to send behind the first one. If there are none, .NET looks for them among the system's CAs.</param>
    /// <param name="isOffline">False to let SslStream fetch OCSP responses.</param>
    public static Context Create(Certificate certificate, X509.X509Certificate2Collection? intermediates, bool isOffline = true)
    {
        var context = Context.Create(certificate, intermediates, isOffline);

        // .NET builds a chain of its own, which ends at the first root that this machine trusts. That drops a cross-signed root, which older peers need. .NET
        // has no public way to set the chain.
        if (intermediates is { Count: > 0 } && OperatingSystem.IsLinux())
        {
            IntermediatesOf(context) = new([.. intermediates]);
        }

        return context;
    }

    /// <summary>Reads a certificate with its chain and its key from PEM files.</summary>
    public static Context Load(string certificatePath, string keyPath)
    {
        using var pair = Certificate.CreateFromPemFile(certificatePath, keyPath);
        var chain = new X509.X509Certificate2Collection();
        chain.ImportFromPemFile(certificatePath);
        chain.RemoveAt(0);
        return Create(Usable(pair), chain);
    }

    /// <summary>
    /// Returns a copy of the certificate with a key that SslStream can use. On Windows, SslStream cannot use a key that was only loaded from PEM. Linux does
    /// not need the slow conversion to PKCS #12.
    /// </summary>
    public static Certificate Usable(Certificate certificate) =>
        OperatingSystem.IsLinux() ? new Certificate(certificate) : X509.X509CertificateLoader.LoadPkcs12(certificate.Export(X509.X509ContentType.Pkcs12), null);

    [Compiler.UnsafeAccessor(Compiler.UnsafeAccessorKind.Field, Name = "<IntermediateCertificates>k__BackingField")]
    private static extern ref ReadOnlyCollection<Certificate> IntermediatesOf(Context context);
}
