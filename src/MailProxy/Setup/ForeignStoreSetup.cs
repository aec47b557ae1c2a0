using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace MailProxy.Setup;

/// <summary>Finds the settings for an existing Dovecot or Cyrus server. The proxy logs in with users' passwords, so that server needs no change.</summary>
internal static class ForeignStoreSetup
{
    private const string Authorities = "stores-ca.pem";

    /// <exception cref="IOException">The server has a certificate that the proxy would refuse.</exception>
    public static StoreSetup Make(InitAnswers answers, StoreSurvey survey, SetupFolder folder)
    {
        var ports = survey.Ports.Count > 0 ? survey.Ports : new Dictionary<string, int> { ["imap"] = 143, ["pop3"] = 110 };
        var setup = new StoreSetup(answers.Store.ToString().ToLowerInvariant(), ports, "starttls", """{ "Login": "password" }""");
        if (survey.Ports.Count == 0)
        {
            Console.Error.WriteLine(
                $"Warning: {answers.StoreAddress} does not answer at the ports of IMAP and POP3, "
                + $"so its certificate was not checked: {survey.Problem}.");
        }

        // A store on this machine needs no TLS, because the traffic never leaves the machine.
        if (answers.IsStoreLocal && answers.StoreAuthorities is null && !answers.TrustsStore && !ports.Keys.All(service => service.EndsWith('s')))
        {
            return setup with { Tls = "none", Ports = ports.Where(port => !port.Key.EndsWith('s')).ToDictionary() };
        }

        if (AuthoritiesOf(answers, survey) is not { } authorities)
        {
            return setup;
        }

        folder.Add(Authorities, authorities);
        return setup with { Section = $$"""{ "Login": "password", "Tls": { "Authorities": "{{Authorities}}" } }""" };
    }

    // Returns null if the system's CAs are to be used.
    private static string? AuthoritiesOf(InitAnswers answers, StoreSurvey survey)
    {
        var (address, certificate) = (answers.StoreAddress, survey.Certificate);
        if (certificate is null && survey.Ports.Keys.Any(service => service is "imap" or "imaps"))
        {
            throw new IOException($"{address} offers no TLS for IMAP, so users' passwords would cross the network in clear. Switch on TLS there first.");
        }

        if (certificate is not null && survey.Errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch))
        {
            throw new IOException(
                $"The certificate of {address} is for {string.Join(", ", CertificateNames.DnsNamesOf(certificate).Select(name => PrintableText.Of(name)))}. "
                + $"Answer with such a name, or give the mail server a certificate for {address}.");
        }

        if (certificate is not null && CertificateFitness.FindFault(certificate, CertificateUse.Server, DateTimeOffset.UtcNow) is { } fault)
        {
            throw new IOException($"The certificate of {address} {fault}. Give the mail server a new one first.");
        }

        return answers.StoreAuthorities is { } file ? string.Concat(PemFiles.LoadCertificates(file).Select(one => one.ExportCertificatePem() + "\n"))
            : certificate is null || survey.Errors == SslPolicyErrors.None ? null
            : Trust(answers, certificate);
    }

    private static string Trust(InitAnswers answers, X509Certificate2 certificate)
    {
        if (certificate.Subject != certificate.Issuer)
        {
            throw new IOException(
                $"This machine does not know the CA of the certificate of {answers.StoreAddress}: {PrintableText.Of(certificate.Issuer)}. "
                + "Name the CA's PEM file by --store-authorities.");
        }

        var fingerprint = BitConverter.ToString(certificate.GetCertHash(HashAlgorithmName.SHA256)).Replace('-', ':');
        Console.Error.WriteLine($"{answers.StoreAddress} has a self-signed certificate. Its SHA-256 fingerprint is\n  {fingerprint}");
        return answers.TrustsStore || InitQuestions.Confirm("Trust it?")
            ? certificate.ExportCertificatePem() + "\n"
            : throw new IOException("Nothing was written. To trust the certificate without this question, add --trust-store.");
    }
}
