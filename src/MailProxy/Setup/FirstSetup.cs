using System.ComponentModel;
using System.Diagnostics;
using System.Security.Cryptography;
using MailProxy.Certificates;
using MailProxy.Certificates.Acme;
using MailProxy.Http;

namespace MailProxy.Setup;

/// <summary>Writes all files for the first proxy of a new installation, and tells the operator which commands to run next.</summary>
internal sealed class FirstSetup(InitAnswers answers, SetupFolder folder)
{
    public const string SharedFolder = "/usr/share/mailproxy/";
    public const string Schemas = SharedFolder + "config";

    private const string Account = ServiceAccount.UsualUser;

    // Apple's mail programs refuse certificates that are valid for more than 825 days.
    private static readonly TimeSpan SelfSignedLifetime = TimeSpan.FromDays(820);

    private bool IsForService => folder.PathOf(SetupFolder.Proxy) == DefaultFile.OfSystem;

    public async Task RunAsync(CancellationToken stop)
    {
        var store = answers.Store == StoreKind.Reference
            ? ReferenceStoreSetup.Make(answers, folder)
            : ForeignStoreSetup.Make(answers, await StoreSurvey.TakeAsync(answers.StoreAddress, stop), folder);
        AddOwnFiles();
        folder.Add(SetupFolder.Proxy, ProxyTemplate.Text(answers, store, folder));
        var written = await folder.WriteAsync(stop);
        Console.Out.WriteLine($"Checked and written to {folder.Path}: {(written.Count == 0 ? "nothing new" : string.Join(", ", written))}.");

        var config = ConfigurationLoader.LoadWithoutValidation<ProxyConfig>(folder.PathOf(SetupFolder.Proxy), []);
        string?[] warnings =
            [.. CertificateReview.Find(config, DateTimeOffset.UtcNow), PortProblem(config), AcmePortProblem(config.Acme), await RightsProblemAsync(stop)];
        foreach (var warning in warnings.OfType<string>())
        {
            Console.Out.WriteLine($"Warning: {warning}");
        }

        Console.Out.WriteLine($"\nNext:\n  {string.Join("\n  ", NextSteps())}");
    }

    private static string Secret() => Convert.ToBase64String(RandomNumberGenerator.GetBytes(32)) + "\n";

    private static string? PortProblem(ProxyConfig config)
    {
        try
        {
            PortTrial.Require([.. config.Listeners.Select(listener => listener.EndPoint)]);
            return null;
        }
        catch (ListenFailedException exception)
        {
            // "Access denied" is ignored, because the service is allowed to bind ports below 1024 even if the operator is not.
            return exception.InnerException is SocketException { SocketErrorCode: SocketError.AccessDenied } ? null
                : exception.InnerException is SocketException { SocketErrorCode: SocketError.AddressNotAvailable } ? exception.Message
                : $"{exception.Message} If that is your mail server, give it one IP address of this machine, and the proxy another (--listen).";
        }
    }

    private static string? AcmePortProblem(AcmeOptions acme)
    {
        try
        {
            PortTrial.Require(acme.IsOn ? [acme.EndPoint!] : []);
            return null;
        }
        catch (ListenFailedException exception)
        {
            return exception.InnerException is SocketException { SocketErrorCode: SocketError.AccessDenied }
                ? null
                : $"ACME needs a port for the CA's challenge. {exception.Message} {AcmeOptions.BusyPortAdvice}.";
        }
    }

    private void AddOwnFiles()
    {
        folder.AddIfMissing("admin.token", Secret);
        if (answers.Certificate == InitAnswers.Acme)
        {
            folder.AddIfMissing("acme.key", Secret);
        }
        else if (answers.Certificate == InitAnswers.SelfSigned)
        {
            using var key = RSA.Create(2048);
            using var certificate = SelfSigned.Create(key, [answers.HostName], DateTimeOffset.UtcNow, SelfSignedLifetime);
            folder.Add("tls.crt", certificate.ExportCertificatePem() + "\n");
            folder.Add("tls.key", key.ExportPkcs8PrivateKeyPem() + "\n");
        }
    }

    // Checks that the service can read the certificate and its key. It is not enough that root can read them. For example, the service cannot read certbot's
    // folders.
    private async Task<string?> RightsProblemAsync(CancellationToken stop)
    {
        if (!IsForService || !Environment.IsPrivilegedProcess || answers.Certificate is InitAnswers.SelfSigned or InitAnswers.Acme)
        {
            return null;
        }

        var key = answers.Key ?? answers.Certificate;
        try
        {
            using var test = Process.Start(new ProcessStartInfo("test", ["-r", answers.Certificate, "-a", "-r", key]) { UserName = Account })!;
            await test.WaitForExitAsync(stop);
            return test.ExitCode == 0 ? null : $"the user {Account} cannot read {answers.Certificate} and {key}. {SharedFolder}docs/tls.md says how to allow it.";
        }
        catch (Win32Exception)
        {
            return $"there is no user {Account}, as whom the service runs. {SharedFolder}docs/install.md says how to make it.";
        }
    }

    private IEnumerable<string> NextSteps()
    {
        var config = IsForService ? "" : $" --config {folder.PathOf(SetupFolder.Proxy)}";
        if (answers.Users == InitAnswers.UsersFile)
        {
            yield return answers.Store == StoreKind.Reference
                ? $"mailproxy user add alice@example.org{config}"
                : $"mailproxy user add alice@example.org{config}    # with her password at {answers.StoreAddress}; for many users: mailproxy import";
        }

        if (answers is { Store: StoreKind.Reference, IsStoreLocal: false })
        {
            yield return $"# Move {string.Join(", ", ReferenceStoreSetup.Files[..^1])} to /etc/mailproxy at {answers.StoreAddress}, copy {ReferenceStoreSetup.Files[^1]} there,";
            yield return "# and run there: chgrp mailproxy /etc/mailproxy/* && systemctl enable --now mailproxy-store";
        }

        var hasStore = answers is { Store: StoreKind.Reference, IsStoreLocal: true };
        if (!IsForService && hasStore)
        {
            yield return $"mailproxy store --config {folder.PathOf(SetupFolder.Store)} &";
        }

        yield return IsForService ? $"systemctl enable --now {(hasStore ? "mailproxy-store " : "")}mailproxy-proxy" : $"mailproxy proxy{config}";
    }
}
